package io.reactorraft.internal.loop;

import io.reactorraft.RaftConfig;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.scheduler.Scheduler;

/**
 * Cuts time into ticks, and wakes the loop only for the tick that it awaits. If something else wakes the loop earlier,
 * it takes the ticks that have passed first ({@link #takePassed}), so that none of them counts against a message that
 * came later.
 *
 * <p>Time during which the process stood still is lost: a node must not take its leader for silent because it was
 * asleep itself. On the loop's thread, but for {@link #begin}.
 */
public final class Ticker implements Disposable {
    private static final int MAX_REST_TICKS = 3;

    private final Scheduler.Worker loop;
    private final long intervalNanos;
    private final LongSupplier nanoTime;
    private final Runnable due;
    private final boolean isAligned;
    private final Disposable.Swap next = Disposables.swap();
    private int awaited;
    private long takenNanos;

    /**
     * Time does not pass before {@link #begin}.
     *
     * <p>With {@code isAligned}, ticks fall on multiples of the interval. Many nodes then tick in one wake of their thread, and their
     * heartbeats leave in one packet.
     */
    public Ticker(Scheduler.Worker loop, Duration interval, LongSupplier nanoTime, Runnable due, boolean isAligned) {
        this.isAligned = isAligned;
        this.loop = loop;
        this.intervalNanos = interval.toNanos();
        this.nanoTime = nanoTime;
        this.due = due;
    }

    /**
     * Begins to await ticks. Any thread; the loop's thread schedules the first one, or two threads might await a tick
     * at the same time.
     */
    public void begin() {
        try {
            loop.schedule(() -> await(1));
        } catch (RejectedExecutionException disposed) {
            // The loop has ended before time began.
        }
    }

    /** Awaits the last of so many ticks. */
    public void await(int ticks) {
        long now = nanoTime.getAsLong();
        takenNanos = isAligned ? nearestTick(now) : now;
        schedule(ticks, takenNanos + ticks * intervalNanos - now);
    }

    /** Rounding down would let two ticks come at once after a late one, and rounding up would leave every other tick out. */
    private long nearestTick(long nanos) {
        return Math.floorDiv(nanos + intervalNanos / 2, intervalNanos) * intervalNanos;
    }

    /** Whether ticks will pass before the one that is awaited. */
    public boolean awaitsSeveral() {
        return awaited > 1;
    }

    /** Awaits the next tick instead of a later one. */
    public void awaitNext() {
        schedule(1, Math.max(0, takenNanos + intervalNanos - nanoTime.getAsLong()));
    }

    private void schedule(int ticks, long delayNanos) {
        awaited = ticks;
        if (next.isDisposed()) {
            return;
        }
        try {
            next.update(loop.schedule(due, delayNanos, TimeUnit.NANOSECONDS));
        } catch (RejectedExecutionException disposed) {
            // The loop has ended, and time with it.
        }
    }

    /** Takes the ticks that have passed before the awaited one, and answers how many they are. */
    public int takePassed() {
        if (awaited <= 1) {
            return 0;
        }
        long passed = (nanoTime.getAsLong() - takenNanos) / intervalNanos;
        int taken = (int) Math.min(passed, awaited - 1);
        awaited -= taken;
        takenNanos += taken * intervalNanos;
        return taken;
    }

    @Override
    public void dispose() {
        next.dispose();
    }

    @Override
    public boolean isDisposed() {
        return next.isDisposed();
    }

    /** The election timeout in ticks, rounded up. */
    public static int electionTicks(RaftConfig config) {
        long heartbeat = config.heartbeatInterval().toNanos();
        return Math.toIntExact((config.electionTimeout().toNanos() + heartbeat - 1) / heartbeat);
    }

    /**
     * How many ticks a node that is at rest lets pass at once, since to wake costs it more than what it does then. A leader and its
     * followers are to hear of one another three times in an election timeout all the same, and nothing is to wait for long.
     */
    public static int restTicks(RaftConfig config) {
        return Math.min(electionTicks(config) / 3, MAX_REST_TICKS);
    }
}
