package io.reactorraft.internal.threads;

import io.reactorraft.spi.internal.Rounds;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;

/**
 * The wake-ups of loops that one thread of a crew holds until its round ends. A state machine may block that thread at any time. So these
 * wake-ups wait in a queue that another thread can empty, and not in the thread's own {@linkplain Rounds round}.
 *
 * <p>The queue has one wake-up for each batch that the round has applied. Any thread may {@link #release}. The rest is for the crew's thread.
 */
final class HeldWakeUps {
    private final Queue<Runnable> held = new ConcurrentLinkedQueue<>();
    private final LongSupplier nanoTime;
    private final Rounds rounds;
    private long sinceNanos;

    HeldWakeUps(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.rounds = new Rounds(nanoTime, NodeThread::report);
    }

    void add(Runnable wakeUp) {
        if (held.isEmpty()) {
            sinceNanos = nanoTime.getAsLong();
        }
        held.add(wakeUp);
    }

    /** Ends the round if its time is over. */
    void releaseIfDue() {
        if (!held.isEmpty() && nanoTime.getAsLong() - sinceNanos >= Rounds.MAX_NANOS) {
            release();
        }
    }

    /** Wakes all those loops, and each of their threads once. */
    void release() {
        if (!held.isEmpty()) {
            rounds.run(1, this::wakeAll);
        }
    }

    private void wakeAll() {
        for (Runnable wakeUp = held.poll(); wakeUp != null; wakeUp = held.poll()) {
            try {
                wakeUp.run();
            } catch (Throwable failed) { // the other loops are woken all the same
                NodeThread.report(failed);
            }
        }
    }
}
