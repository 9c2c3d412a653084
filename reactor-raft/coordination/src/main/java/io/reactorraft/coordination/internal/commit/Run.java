package io.reactorraft.coordination.internal.commit;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** One run of a function, as the {@link Watchdog} sees it from another thread. */
final class Run {

    private final Call<?> call;
    private final Batch batch;
    private final Attempt attempt;
    private final long sinceNanos;
    private @Nullable Thread thread;
    private boolean isGivenUp;

    Run(Call<?> call, Batch batch, long sinceNanos) {
        this.call = call;
        this.batch = batch;
        this.attempt = new Attempt(batch);
        this.sinceNanos = sinceNanos;
    }

    Call<?> call() {
        return call;
    }

    Batch batch() {
        return batch;
    }

    boolean hasTaken(Duration time, long nowNanos) {
        return nowNanos - sinceNanos >= time.toNanos();
    }

    /** Runs the function on this thread. */
    Outcome<?> execute(LongSupplier clock) {
        setThread(Thread.currentThread());
        Outcome<?> outcome = call.run(batch, attempt, clock);
        setThread(null);
        Thread.interrupted(); // it was meant for that function alone
        return outcome;
    }

    private synchronized void setThread(@Nullable Thread running) {
        thread = running;
    }

    /** Interrupts the function, and returns where it was. Returns null if it is not running, or was given up before. */
    synchronized StackTraceElement @Nullable [] giveUp() {
        if (thread == null || isGivenUp) {
            return null;
        }
        isGivenUp = true;
        StackTraceElement[] place = thread.getStackTrace();
        attempt.abandon();
        thread.interrupt();
        return place;
    }

    synchronized boolean isGivenUp() {
        return isGivenUp;
    }
}
