package io.reactorraft.coordination.internal.job;

import io.reactorraft.coordination.internal.state.JobMemory;
import io.reactorraft.coordination.internal.threads.Workers;
import java.util.concurrent.TimeUnit;

/**
 * The log's time as a process knows it: that of an answer, and what has passed since the answer came. Immutable.
 *
 * @param toldMillis the time of the entry
 * @param toldAtNanos when the answer came, by {@link Workers#nanoTime}
 */
record JobClock(Workers workers, long toldMillis, long toldAtNanos) {

    static JobClock told(Workers workers, long millis) {
        return new JobClock(workers, millis, workers.nanoTime().getAsLong());
    }

    long logMillis() {
        return toldMillis + TimeUnit.NANOSECONDS.toMillis(workers.nanoTime().getAsLong() - toldAtNanos);
    }

    /**
     * The time by which firings are due. It waits for this machine's clock, too, or a job of midnight would see yesterday's date. A clock
     * that is far behind delays jobs only a little.
     */
    long dueMillis() {
        long log = logMillis();
        long own = workers.signals().now(TimeUnit.MILLISECONDS);
        return Math.max(log - JobMemory.CLOCK_ERROR_MILLIS, Math.min(log, own));
    }
}
