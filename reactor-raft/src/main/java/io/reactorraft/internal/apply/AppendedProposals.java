package io.reactorraft.internal.apply;

import io.reactorraft.RaftException;
import io.reactorraft.internal.request.PendingProposal;
import io.reactorraft.proto.Entry;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Proposals that this node appended as the leader, until they have their outcome. They wait in the order of their entries, in which
 * these are also applied. So the first one is always the next.
 *
 * <p><b>Threads.</b> The loop adds them and gives them up, the apply thread answers them. The first to decide counts ({@link
 * PendingProposal}).
 */
public final class AppendedProposals<R> {
    private final String nodeId;
    private final Queue<Waiting<R>> inOrder = new ConcurrentLinkedQueue<>();

    /** One entry of a proposal. Not a record: two of them are never equal. */
    private static final class Waiting<R> {
        private final long term;
        private final long index;
        private final PendingProposal<R> proposal;

        Waiting(long term, long index, PendingProposal<R> proposal) {
            this.term = term;
            this.index = index;
            this.proposal = proposal;
        }
    }

    AppendedProposals(String nodeId) {
        this.nodeId = nodeId;
    }

    public boolean isEmpty() {
        return inOrder.isEmpty();
    }

    // ------------------------------------------------------------------------------------------------------ loop only

    /** The entry at this index is the proposal's. */
    public void add(long term, long index, PendingProposal<R> proposal) {
        inOrder.add(new Waiting<>(term, index, proposal));
    }

    /** Once a tick: tells those whose time is over. */
    public void tick(long nowNanos) {
        inOrder.removeIf(waiting -> {
            waiting.proposal.failIfLate(nowNanos);
            return waiting.proposal.isDone() && !waiting.proposal.mattersLate();
        });
    }

    /** Leadership of every term before {@code term} is over: what was appended under it may, or may not, survive. */
    public void leadershipLost(long term) {
        inOrder.removeIf(waiting -> {
            boolean isLost = waiting.term < term;
            if (isLost) {
                unknown(waiting, "leadership was lost before index " + waiting.index + " was applied; it may still be");
            }
            return isLost;
        });
    }

    /** Nothing after this entry is applied here, so nobody can be told what becomes of it. */
    public void applierHalted(ApplierHalt at) {
        failAll("the applier of " + nodeId + " halted at index " + at.index() + "; other members may apply it");
    }

    public void end() {
        failAll("the node stopped before the entry was applied; it may still be");
    }

    private void failAll(String why) {
        inOrder.removeIf(waiting -> {
            unknown(waiting, why);
            return true;
        });
    }

    // --------------------------------------------------------------------------------------------------- apply thread

    /** Whether anybody waits for the outcome of this entry. */
    boolean isAwaited(Entry entry) {
        return find(entry) != null;
    }

    /** Whether the one who waits is in this process, so that the result does not travel to another member. */
    boolean isAwaitedHere(Entry entry) {
        Waiting<R> waiting = find(entry);
        return waiting != null && !waiting.proposal.forwarded();
    }

    void applied(Entry entry, @Nullable R result) {
        applied(entry, entry.getTerm(), entry.getIndex(), result);
    }

    /** The entry has this result, from an entry of this term and index. */
    void applied(Entry entry, long term, long index, @Nullable R result) {
        Waiting<R> waiting = find(entry);
        if (waiting != null) {
            waiting.proposal.applied(term, index, result);
            inOrder.remove(waiting);
        }
    }

    void fail(Entry entry, RaftException why) {
        Waiting<R> waiting = find(entry);
        if (waiting != null) {
            waiting.proposal.fail(why);
            inOrder.remove(waiting);
        }
    }

    /** The proposal that waits for this entry. Those that the log has passed are told that their outcome is unknown. */
    private @Nullable Waiting<R> find(Entry entry) {
        Waiting<R> first;
        while ((first = inOrder.peek()) != null && first.term <= entry.getTerm()) {
            if (first.term == entry.getTerm() && first.index >= entry.getIndex()) {
                return first.index == entry.getIndex() ? first : null;
            }
            unknown(first, "the log went on without an answer for index " + first.index + "; it may be applied");
            inOrder.remove(first);
        }
        return null;
    }

    private static void unknown(Waiting<?> waiting, String why) {
        waiting.proposal.fail(new RaftException.OutcomeUnknown(why));
    }
}
