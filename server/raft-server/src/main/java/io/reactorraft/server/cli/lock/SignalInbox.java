package io.reactorraft.server.cli.lock;

import io.reactorraft.server.process.Signal;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Hands signals to the main thread, which alone decides whether a job starts and when a lock goes back. */
final class SignalInbox {

    /** Further signals are dropped, as the system drops those that are pending already. */
    static final int CAPACITY = 64;

    private final BlockingQueue<Signal> signals = new ArrayBlockingQueue<>(CAPACITY);
    private @Nullable Thread waiter = Thread.currentThread();

    /** On any thread. Interrupts the thread that made this inbox, until {@link #stopInterrupting}. */
    synchronized void post(Signal signal) {
        if (signals.offer(signal) && waiter != null) {
            waiter.interrupt();
        }
    }

    /** Answers the first signal that has come so far, or null. */
    synchronized @Nullable Signal stopInterrupting() {
        waiter = null;
        Thread.interrupted();
        return signals.poll();
    }

    /** Null if none comes in that time. */
    @Nullable
    Signal next(Duration within) throws InterruptedException {
        return signals.poll(within.toNanos(), TimeUnit.NANOSECONDS);
    }
}
