package io.reactorraft.internal.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.state.ReplicatedState;
import io.reactorraft.internal.threads.SerialQueue;
import io.reactorraft.proto.Entry;
import java.util.ArrayList;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Applies stored entries to a state while no member runs, exactly as an {@link Applier} would. It stops at an entry that fails. The state
 * is then useless, but the remaining entries tell whether the group had skipped that entry.
 *
 * <p><b>Threads.</b> Apply thread.
 */
public final class Replay {

    private final ReplicatedState state;
    private final EntryApplication<?> application;
    private final Set<Long> without;
    private final long last;
    private final Set<Long> undone = new TreeSet<>();
    private @Nullable Failure failure;

    /** An entry that could not be applied. */
    public record Failure(long index, Throwable cause) {}

    /**
     * Applies nothing yet.
     *
     * @param node has the settings. Neither its log nor its loop is used
     * @param without the entries to pass over
     * @param last the last entry to apply
     */
    public Replay(NodeContext node, ReplicatedState state, SerialQueue applyThread, Set<Long> without, long last) {
        this.state = state;
        this.application = new EntryApplication<>(
                node, state, new AppendedProposals<>(node.settings().id()), applyThread, state::index);
        this.without = without;
        this.last = last;
        application.checks().skipHashes();
    }

    /** Takes the next entry of the log. Entries that the state has already are ignored. */
    public void next(Entry entry) {
        if (failure == null && entry.getIndex() > state.index() && entry.getIndex() <= last) {
            try {
                apply(entry);
            } catch (Throwable failed) { // as in the applier, whatever the reason
                failure = new Failure(entry.getIndex(), failed);
            }
        }
        long skipped = failure == null ? 0 : EntryApplication.undone(entry);
        if (skipped > 0) {
            undone.add(skipped);
        }
    }

    private void apply(Entry entry) throws InvalidProtocolBufferException {
        if (entry.getIndex() != state.index() + 1) {
            throw new IllegalStateException("the log lacks the entry at index " + (state.index() + 1));
        }
        if (without.contains(entry.getIndex())) {
            application.passOver(entry);
        } else {
            application.apply(entry, new ArrayList<>());
        }
    }

    /** The first entry that has failed, or null. */
    public @Nullable Failure failure() {
        return failure;
    }

    /** The entries that the group has skipped, as far as the entries from the failure on tell. */
    public Set<Long> undone() {
        return undone;
    }
}
