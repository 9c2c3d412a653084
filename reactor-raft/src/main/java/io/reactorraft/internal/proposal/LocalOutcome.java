package io.reactorraft.internal.proposal;

import io.reactorraft.RaftException;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.request.PendingProposal;
import io.reactorraft.proto.Payload;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.Tracing;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import reactor.util.context.ContextView;

/**
 * Tells a subscriber of this node, on the signal thread, and releases the proposal's room after that: a slow subscriber must not
 * pile up results.
 */
final class LocalOutcome<R> implements PendingProposal.Outcome<R> {

    private final NodeContext node;
    private final ProposalBudget budget;
    private final int entries;
    private final long bytes;
    private final long sinceNanos;
    private final Tracing.Span span;
    private final PendingProposal.Subscriber<R> subscriber;
    private int applied;
    private boolean reserved;

    LocalOutcome(
            NodeContext node,
            ProposalBudget budget,
            List<Payload> drafts,
            long nowNanos,
            ContextView context,
            PendingProposal.Subscriber<R> subscriber) {
        this.node = node;
        this.budget = budget;
        this.entries = drafts.size();
        this.bytes = PendingProposal.bytes(drafts);
        this.sinceNanos = nowNanos;
        this.span = node.services().tracing().proposal(node.groupId(), context);
        this.subscriber = subscriber;
    }

    /** Makes room for the proposal, or answers why there is none. */
    @Nullable
    RaftException reserve() {
        RaftException full = budget.reserve(entries, bytes);
        reserved = full == null;
        return full;
    }

    @Override
    public void applied(long term, long index, @Nullable R result) {
        node.record(Metric.PROPOSALS_APPLIED, 1);
        node.recordSince(Metric.PROPOSAL_DURATION, sinceNanos);
        boolean last = ++applied == entries;
        tell(
                () -> {
                    if (last) {
                        span.applied(term, index);
                    }
                    subscriber.applied(term, index, result);
                },
                last);
    }

    @Override
    public void failed(RaftException failure) {
        if (failure instanceof RaftException.OutcomeUnknown) {
            node.record(Metric.PROPOSALS_UNKNOWN, 1);
        }
        if (!reserved && node.signals().backlog() > PendingProposal.MAX_QUEUED_REFUSALS) {
            fail(failure); // the signal thread is blocked: better here than without a bound
        } else {
            tell(() -> fail(failure), true);
        }
    }

    private void fail(RaftException failure) {
        span.failed(failure);
        subscriber.failed(failure);
    }

    @Override
    public void withdrawn() {
        span.cancelled();
        release();
    }

    @Override
    public void appliedLate(long index) {
        subscriber.appliedLate(index);
    }

    @Override
    public Map<String, String> carrier() {
        return span.carrier();
    }

    private void tell(Runnable signal, boolean last) {
        node.signals().post(() -> {
            try {
                signal.run();
            } finally {
                if (last) {
                    release();
                }
            }
        });
    }

    private void release() {
        if (reserved) {
            budget.release(entries, bytes);
        }
    }
}
