package io.reactorraft.coordination.internal.commit;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The calls that wait for a round, or first for a turn. Only the owner of the {@link Committer} uses it. */
public final class CallQueue {

    public static final int MAX_WAITING = 10_000;

    private final String proposer;
    private final Turns turns;
    private final Deque<Call<?>> ready = new ArrayDeque<>();
    private final List<HeldBack> heldBack = new ArrayList<>();

    /** The outcome shows which rows the next run will probably write. */
    private static final class HeldBack {
        private final Outcome<?> outcome;
        private final long notBeforeNanos;
        private Turns.@Nullable Claim blocker;

        HeldBack(Outcome<?> outcome, long notBeforeNanos) {
            this.outcome = outcome;
            this.notBeforeNanos = notBeforeNanos;
        }
    }

    CallQueue(String proposer, Turns turns) {
        this.proposer = proposer;
        this.turns = turns;
    }

    /** Returns false if the queue is full. */
    boolean offer(Call<?> call) {
        return ready.size() + heldBack.size() < MAX_WAITING && ready.add(call);
    }

    /** Returns the calls that may run, in their order. */
    Deque<Call<?>> ready() {
        return ready;
    }

    boolean isEmpty() {
        return ready.isEmpty() && heldBack.isEmpty();
    }

    void holdBack(Outcome<?> outcome, long notBeforeNanos) {
        heldBack.add(new HeldBack(outcome, notBeforeNanos));
    }

    /** Moves the calls whose turn has come to the front. */
    void release(long nowNanos) {
        List<Call<?>> released = new ArrayList<>();
        heldBack.removeIf(held -> mayRun(held, nowNanos) && released.add(held.outcome.call()));
        released.reversed().forEach(ready::addFirst);
    }

    private boolean mayRun(HeldBack held, long nowNanos) {
        if (held.blocker == null || !turns.isInForce(held.blocker, nowNanos)) {
            held.blocker = turns.blockerOf(proposer, held.outcome, nowNanos);
        }
        return held.blocker == null && nowNanos - held.notBeforeNanos >= 0;
    }

    /** Removes the calls whose callers have left, and passes on those that are late, each with whether it waited for another's turn. */
    void expire(long nowNanos, BiConsumer<Call<?>, Boolean> late) {
        ready.removeIf(call -> hasEnded(call, nowNanos, false, late));
        heldBack.removeIf(held -> hasEnded(held.outcome.call(), nowNanos, held.blocker != null, late));
    }

    private static boolean hasEnded(Call<?> call, long nowNanos, boolean isBlocked, BiConsumer<Call<?>, Boolean> late) {
        if (!call.isOver() && call.isLate(nowNanos)) {
            late.accept(call, isBlocked);
        }
        return call.isOver() || call.isLate(nowNanos);
    }
}
