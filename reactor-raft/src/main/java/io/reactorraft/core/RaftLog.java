package io.reactorraft.core;

import io.reactorraft.proto.Entry;
import io.reactorraft.proto.EntryType;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.proto.TermStart;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The whole log as the core sees it: the durable part behind a {@link LogView}, and the {@link PendingLog} on top of
 * it.
 *
 * <p>Invariant: {@code applied <= handed out <= commit <= lastIndex()}, and commit never goes back.
 */
final class RaftLog {

    private final LogView view;
    private final PendingLog tail;
    private final Applying applying;
    private final EntrySize size;
    private final TermStarts starts = new TermStarts();
    private long commit;
    private long configuredUpTo;
    private long restoredIndex;

    RaftLog(LogView view, Applying applying, long commit, EntrySize size) {
        this.view = view;
        this.tail = new PendingLog(view.lastIndex());
        this.applying = applying;
        this.commit = commit;
        this.size = size;
    }

    /** The terms of the log as it is when the node starts. */
    void begin(List<TermStart> known) {
        starts.restore(known);
    }

    PendingLog tail() {
        return tail;
    }

    Applying applying() {
        return applying;
    }

    long applied() {
        return applying.applied();
    }

    long commit() {
        return commit;
    }

    long firstIndex() {
        SnapshotMetadata snapshot = tail.snapshot();
        return snapshot == null ? view.firstIndex() : snapshot.getIndex() + 1;
    }

    long lastIndex() {
        return tail.lastIndex();
    }

    long lastTerm() {
        long term = term(lastIndex());
        if (term == LogView.UNKNOWN_TERM) {
            throw new BrokenInvariantException("the log does not know the term of its last index " + lastIndex());
        }
        return term;
    }

    /** The term at {@code index}, or {@link LogView#UNKNOWN_TERM} where it was compacted or is not there yet. */
    long term(long index) {
        if (index > lastIndex()) {
            return LogView.UNKNOWN_TERM;
        }
        if (index > tail.base()) {
            return tail.get(index).getTerm();
        }
        SnapshotMetadata snapshot = tail.snapshot();
        if (snapshot != null && index <= snapshot.getIndex()) {
            // What the view still shows down there is about to be replaced.
            return index == snapshot.getIndex() ? snapshot.getTerm() : LogView.UNKNOWN_TERM;
        }
        return index + 1 < view.firstIndex() ? LogView.UNKNOWN_TERM : view.term(index);
    }

    boolean matches(long index, long term) {
        return term(index) == term;
    }

    /**
     * Whether a log that ends with this entry is at least as up to date as this log. The last term decides, and then the length (§5.4.1).
     */
    boolean isUpToDate(long otherLastIndex, long otherLastTerm) {
        long lastTerm = lastTerm();
        return otherLastTerm > lastTerm || (otherLastTerm == lastTerm && otherLastIndex >= lastIndex());
    }

    /** The newest snapshot there is; null: none just now. */
    @Nullable
    SnapshotMetadata snapshot() {
        SnapshotMetadata pending = tail.snapshot();
        return pending != null ? pending : view.snapshot();
    }

    /** Whether a snapshot waits to be installed, or is being installed. */
    boolean hasPendingSnapshot() {
        return tail.snapshot() != null;
    }

    /** Whether the entry at this index has this term, and is of the leadership with this mark as far as that is known. */
    boolean matches(long index, long term, long mark) {
        return matches(index, term) && !differs(index, term, mark);
    }

    /** The random mark of the leadership that wrote the entry at {@code index}; 0: not known. */
    long mark(long index) {
        TermStart start = starts.at(index);
        return start != null && start.getTerm() == knownTerm(index) ? start.getMark() : 0;
    }

    /** Whether this log certainly has another entry at {@code index}, perhaps one of the same term but of another leader. */
    boolean differs(long index, long term, long mark) {
        if (index <= 0 || index > lastIndex()) {
            return false;
        }
        long known = knownTerm(index); // asked once: another thread may compact the log between two calls
        if (known == LogView.UNKNOWN_TERM) {
            long base = term(firstIndex() - 1);
            return base != LogView.UNKNOWN_TERM && term > base; // terms never fall along a log
        }
        TermStart start = starts.at(index);
        return known != term || (start != null && TermStarts.areOfTwoLeaders(start, term, mark));
    }

    /** Whether the entry was compacted without a trace of its term, long ago or by a member up to release 0.2. */
    boolean isForgotten(long index) {
        return index <= lastIndex() && knownTerm(index) == LogView.UNKNOWN_TERM;
    }

    /** As {@link #term}, also of entries that were compacted, unless long ago. */
    long knownTerm(long index) {
        long term = term(index);
        TermStart start = term == LogView.UNKNOWN_TERM && index <= lastIndex() ? starts.at(index) : null;
        return start == null ? term : start.getTerm();
    }

    /** Whether this log certainly has another entry at {@code index} than the one that the snapshot stands for. */
    boolean differs(long index, SnapshotMetadata snapshot) {
        if (index == snapshot.getIndex() && differs(index, snapshot.getTerm(), 0)) {
            return true;
        }
        TermStarts theirs = new TermStarts();
        theirs.restore(snapshot.getGroup().getTermStartsList());
        TermStart start = theirs.at(index);
        return start != null && differs(index, start.getTerm(), start.getMark());
    }

    /** Whether this log certainly lacks an entry that somebody has committed: of a leader's log, that must not be (figure 3). */
    boolean lacks(long index, long term, long mark) {
        return index > lastIndex() || differs(index, term, mark);
    }

    /**
     * The first index at which this log departs from what an append shows of the leader's log, beginning with the entry before the append. It is
     * the index after the append if this log has it all. Logs that agree in one entry agree in all entries before it (§5.3).
     */
    long forkFrom(Message append) {
        long index = append.getIndex();
        long term = append.getLogTerm();
        if (departsAt(index, term, append.getMark())) {
            return index;
        }
        for (Entry entry : append.getEntriesList()) {
            index++;
            boolean beginsTerm = entry.getTerm() != term;
            term = entry.getTerm();
            if (departsAt(index, term, 0) || (beginsTerm && TermStarts.isOfAnotherLeader(starts.at(index), entry))) {
                return index;
            }
        }
        return index + 1;
    }

    /** A committed entry gets the benefit of the doubt, since it was compared before it was compacted. */
    private boolean departsAt(long index, long term, long mark) {
        return index <= commit ? differs(index, term, mark) : !matches(index, term, mark);
    }

    /** Appends these entries, in place of all entries from the first of their indexes on. */
    void append(List<Entry> entries) {
        long from = entries.get(0).getIndex();
        if (from <= commit) {
            throw new BrokenInvariantException(
                    "append at index " + from + " would replace entries committed up to " + commit);
        }
        starts.append(term(from - 1), entries);
        tail.put(entries);
    }

    /**
     * The highest index, up to {@code index}, whose entry has at most this term or an unknown one: no entry after it
     * can match a log that has this term there. Terms only grow along a log, so halving finds it.
     */
    long lastIndexWithTermUpTo(long index, long term) {
        long low = firstIndex() - 1;
        if (index > lastIndex() || index < low || term(index) <= term) {
            return index;
        }
        if (term(low) > term) {
            // Even the entry below the first one is too new: what came before is not known any more.
            return Math.max(low - 1, 0);
        }
        long high = index;
        while (high - low > 1) {
            long middle = (low + high) >>> 1;
            if (term(middle) <= term) {
                low = middle;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** The last entry that can be in the log of a leader whose append does not fit here. No entry of another leadership of the same term can. */
    long lastPossibleMatch(Message append) {
        long index = append.getIndex();
        TermStart start = index > lastIndex() ? null : starts.at(index);
        boolean isOfAnotherLeader =
                start != null && TermStarts.areOfTwoLeaders(start, append.getLogTerm(), append.getMark());
        long latest = start != null && isOfAnotherLeader ? start.getIndex() - 1 : Math.min(index, lastIndex());
        return lastIndexWithTermUpTo(latest, append.getLogTerm());
    }

    void commitTo(long index) {
        if (index <= commit) {
            return;
        }
        if (index > lastIndex()) {
            throw new BrokenInvariantException("commit of index " + index + " is beyond the last index " + lastIndex());
        }
        commit = index;
    }

    /** The index of the last snapshot that took the place of this log since the node started; 0: none did. */
    long restoredIndex() {
        return restoredIndex;
    }

    void restore(SnapshotMetadata snapshot) {
        commit = snapshot.getIndex();
        restoredIndex = snapshot.getIndex();
        starts.restore(snapshot.getGroup().getTermStartsList());
        tail.put(snapshot);
    }

    /**
     * Entries of {@code [from, to)}, as many from the start as fit into {@code maxBytes} but at least one; null where
     * the first of them is not in memory.
     */
    @Nullable
    @SuppressWarnings("MixedMutabilityReturnType") // callers only read the result
    List<Entry> slice(long from, long to, long maxBytes) {
        List<Entry> onDisk = List.of();
        if (from < to && from <= tail.base()) {
            // To the view, a limit of 0 would mean that there is no limit.
            onDisk = from < firstIndex()
                    ? null
                    : view.entries(from, Math.min(to, tail.base() + 1), Math.max(maxBytes, 1));
        }
        if (onDisk == null || from + onDisk.size() <= tail.base() || from + onDisk.size() == to) {
            return onDisk;
        }
        List<Entry> batch = new ArrayList<>(onDisk);
        long room = maxBytes - size.of(onDisk);
        for (long index = from + onDisk.size(); index < to; index++) {
            Entry entry = tail.get(index);
            room -= size.of(entry);
            if (room < 0 && !batch.isEmpty()) {
                break;
            }
            batch.add(entry);
        }
        return batch;
    }

    long sizeOf(List<Entry> entries) {
        return size.of(entries);
    }

    /** Up to this index, the disk has this log or is about to get a snapshot of it. */
    long durableIndex() {
        return tail.base();
    }

    /** The last entry that may be applied. An entry that is committed elsewhere can still be lost here until it is durable. */
    long durableCommit() {
        return Math.min(commit, durableIndex());
    }

    /** The pending snapshot has replaced the log on the disk. The applier restores it before any further entry. */
    void snapshotInstalled() {
        tail.dropSnapshot();
        applying.appliedTo(restoredIndex);
    }

    /** See {@link RawNode#configuredUpTo}. */
    void configuredUpTo(long index) {
        configuredUpTo = Math.max(configuredUpTo, index);
    }

    /**
     * Whether the configuration in force is certainly that of the commit index. Committed entries never change, so each is looked at once.
     * An entry that is not in memory may be a change: the question comes before a campaign, and waiting is safe.
     */
    boolean isConfiguredUpToCommit() {
        configuredUpTo(applied());
        while (configuredUpTo < commit && isKnownToBeOrdinary(configuredUpTo + 1)) {
            configuredUpTo++;
        }
        return configuredUpTo >= commit;
    }

    private boolean isKnownToBeOrdinary(long index) {
        List<Entry> inMemory = slice(index, index + 1, 0);
        return inMemory != null && inMemory.get(0).getType() == EntryType.ENTRY_NORMAL;
    }
}
