package io.reactorraft.coordination.internal.commit;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs some functions one after another on the same rows, and sorts their outcomes. It belongs to the thread of the functions until
 * {@link #run} returns or {@link #setAsideIfSlow} succeeds, and then to the owner of the {@link Committer}.
 */
final class Round {

    private final long number;
    private final String proposer;
    private final Batch batch;
    private final Turns turns;
    private final LongSupplier clock;
    private final Deque<Call<?>> notRun = new ArrayDeque<>();
    private final List<Outcome<?>> certain = new ArrayList<>();
    private final List<Outcome<?>> heldBack = new ArrayList<>();
    private final AtomicReference<@Nullable Run> running = new AtomicReference<>();

    /** A function that has returned after the rest of its round went on without it. */
    record Straggler(Run run, Outcome<?> outcome) {}

    Round(long number, String proposer, Batch batch, Turns turns, LongSupplier clock) {
        this.number = number;
        this.proposer = proposer;
        this.batch = batch;
        this.turns = turns;
        this.clock = clock;
    }

    long number() {
        return number;
    }

    /** Returns the outcomes that the group must judge. */
    Batch batch() {
        return batch;
    }

    /** Returns the calls that are still to run. The owner fills it before the round begins. */
    Deque<Call<?>> notRun() {
        return notRun;
    }

    /** Returns the outcomes that count without a verdict. */
    List<Outcome<?>> certain() {
        return certain;
    }

    /** Returns the outcomes that write rows on which it is the turn of another transaction. */
    List<Outcome<?>> heldBack() {
        return heldBack;
    }

    /** Runs functions until the batch is full or its time is up. Returns null unless one of them was set aside. */
    @Nullable
    Straggler run() {
        long beganNanos = clock.getAsLong();
        for (long now = beganNanos; !notRun.isEmpty() && !Watchdog.isSlow(now - beganNanos); now = clock.getAsLong()) {
            Call<?> call = notRun.removeFirst();
            if (call.isOver()) {
                continue;
            }
            Run run = new Run(call, batch, now);
            running.set(run);
            Outcome<?> outcome = run.execute(clock);
            if (!running.compareAndSet(run, null)) {
                return new Straggler(run, outcome);
            }
            if (!place(outcome, now)) {
                notRun.addFirst(call);
                break;
            }
        }
        return null;
    }

    /** Returns false if the batch has no room for the outcome. */
    boolean place(Outcome<?> outcome, long nowNanos) {
        if (!outcome.writes() && !outcome.sawPendingWrites() && outcome.call().currentAfterRound < number) {
            return certain.add(outcome);
        }
        return turns.blockerOf(proposer, outcome, nowNanos) != null ? heldBack.add(outcome) : batch.add(outcome);
    }

    /** Ends the round without the function that is running, if that is slow, and returns its run. Any thread. */
    @Nullable
    Run setAsideIfSlow(long nowNanos) {
        Run run = running.get();
        return run != null && run.hasTaken(Watchdog.SLOW, nowNanos) && running.compareAndSet(run, null) ? run : null;
    }
}
