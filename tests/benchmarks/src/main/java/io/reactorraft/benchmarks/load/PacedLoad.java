package io.reactorraft.benchmarks.load;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.HdrHistogram.Recorder;

/**
 * Issues operations at a fixed rate, and retries none. A latency counts from the moment when the operation was due, so a stall shows even
 * if it holds up this load.
 *
 * <p><b>Threads.</b> One caller; completions may arrive on any thread.
 */
final class PacedLoad {
    private static final int MAX_IN_FLIGHT = 4096;

    private Lap lap = new Lap();
    private boolean ended;

    PacedLoad(int perSecond, Supplier<? extends CompletionStage<?>> operation) {
        Daemons.start("paced-load", () -> {
            long due = System.nanoTime();
            while (issue(operation, due)) {
                due += TimeUnit.SECONDS.toNanos(1) / perSecond;
                TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
            }
        });
    }

    /** Loads for {@code settle}, calls {@code onMeasure}, and measures for {@code window}. */
    static LoadResult run(
            int perSecond,
            Supplier<? extends CompletionStage<?>> operation,
            Duration settle,
            Duration window,
            Runnable onMeasure)
            throws InterruptedException {
        PacedLoad load = new PacedLoad(perSecond, operation);
        Pause.REAL.pass(settle);
        load.lap(false);
        onMeasure.run();
        Pause.REAL.pass(window);
        return load.lap(true);
    }

    private synchronized boolean issue(Supplier<? extends CompletionStage<?>> operation, long due)
            throws InterruptedException {
        if (!ended) {
            Lap own = lap;
            own.permits.acquire();
            operation.get().whenComplete((result, error) -> {
                if (error == null) {
                    own.latencies.recordValue(Math.min(System.nanoTime() - due, LoadDriver.LONGEST.toNanos()));
                    own.completed.incrementAndGet();
                } else {
                    own.failed.incrementAndGet();
                    own.firstError.compareAndSet(LoadDriver.NO_ERROR, error.toString());
                }
                own.permits.release();
            });
        }
        return !ended;
    }

    /** Waits for the outcomes of the operations that were issued since the last call. The load continues unless this lap is the last. */
    LoadResult lap(boolean isLast) throws InterruptedException {
        Lap last;
        synchronized (this) {
            last = lap;
            lap = new Lap();
            ended = isLast;
        }
        long nanos = System.nanoTime() - last.began;
        last.permits.acquire(MAX_IN_FLIGHT);
        return new LoadResult(
                last.completed.get(),
                nanos,
                last.failed.get(),
                String.valueOf(last.firstError.get()),
                last.latencies.getIntervalHistogram());
    }

    private static final class Lap {
        final long began = System.nanoTime();
        final Semaphore permits = new Semaphore(MAX_IN_FLIGHT);
        final Recorder latencies = new Recorder(LoadDriver.LONGEST.toNanos(), 3);
        final AtomicLong completed = new AtomicLong();
        final AtomicLong failed = new AtomicLong();
        final AtomicReference<String> firstError = new AtomicReference<>(LoadDriver.NO_ERROR);
    }
}
