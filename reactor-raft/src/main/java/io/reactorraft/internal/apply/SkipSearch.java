package io.reactorraft.internal.apply;

import io.reactorraft.proto.Check;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.EntryType;
import io.reactorraft.replicated.RuntimeState;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A halted applier's search of the log for the entry that has every replica pass over the one at which it halted. Apply thread. */
final class SkipSearch {
    private final Entry poison;
    private final long differingIndex;
    private long searchedTo;
    private boolean seesChange;
    private boolean isInVain;
    private boolean isAccepted;

    /** {@code differingIndex} is the command that this member decided otherwise, if the poison is a check. Otherwise it is 0. */
    SkipSearch(Entry poison, long differingIndex) {
        this.poison = poison;
        this.differingIndex = differingIndex;
        this.searchedTo = poison.getIndex();
        this.seesChange = poison.getType() != EntryType.ENTRY_NORMAL; // of a later version
    }

    /** The entry at which the applier halted. */
    Entry poison() {
        return poison;
    }

    long searchedTo() {
        return searchedTo;
    }

    /** Up to where no change of the configuration waits after the poison; 0: that is not known. */
    long configuredUpTo() {
        return seesChange ? 0 : searchedTo;
    }

    /** The entry among these that frees the applier; null if it is not among them. */
    @Nullable
    Entry find(List<Entry> entries, RuntimeState state) {
        for (Entry entry : entries) {
            searchedTo = entry.getIndex();
            seesChange |= entry.getType() != EntryType.ENTRY_NORMAL;
            isAccepted |= acceptsPoison(EntryApplication.payloadOf(entry).getCheck());
            long undone = EntryApplication.undone(entry);
            boolean voidsTheCheck = undone > 0 && undone <= differingIndex && !state.isPassedOver(undone);
            if (voidsTheCheck || EntryApplication.frees(entry, poison.getIndex())) {
                return entry;
            }
        }
        return null;
    }

    private boolean acceptsPoison(Check check) {
        long index = poison.getIndex();
        return check.getAfter() < index
                && index <= check.getLast()
                && BitSet.valueOf(check.getAccepted().asReadOnlyByteBuffer())
                        .get(Math.toIntExact(index - check.getAfter() - 1));
    }

    /** Whether a check among the searched entries says that a leader has applied the poison. */
    boolean isAccepted() {
        return isAccepted;
    }

    /** The poison may itself undo an entry that the others had halted at, and that was applied here. Which one; 0: none. */
    long appliedHere(RuntimeState state) {
        long undone = EntryApplication.undone(poison);
        return undone > 0 && !isInVain && !state.isPassedOver(undone) ? undone : 0;
    }

    /** The state cannot be brought back. */
    void giveUp() {
        isInVain = true;
    }
}
