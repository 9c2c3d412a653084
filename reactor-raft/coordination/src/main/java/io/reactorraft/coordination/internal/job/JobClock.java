package io.reactorraft.coordination.internal.job;

import io.reactorraft.coordination.internal.state.JobMemory;
import io.reactorraft.coordination.internal.threads.Workers;
import java.util.concurrent.TimeUnit;

/**
 * Estimates the log's present time: the time in a reply of the group, plus the time that has passed since the reply
 * arrived. Jobs go by the log's time, so that an owner's fast clock cannot use up future firings. The fast clock of the
 * group's leader still can: see {@link JobPlan#standsStill}. A clock that starts at 0 serves as a stopwatch. Immutable.
 *
 * @param toldMillis the log's time in the reply
 * @param toldAtNanos when the reply arrived, by {@link Workers#nanoTime}
 */
record JobClock(Workers workers, long toldMillis, long toldAtNanos) {

    /** Returns a clock that shows the given time at this moment. */
    static JobClock told(Workers workers, long millis) {
        return new JobClock(workers, millis, workers.nanoTime().getAsLong());
    }

    long logMillis() {
        return toldMillis + TimeUnit.NANOSECONDS.toMillis(workers.nanoTime().getAsLong() - toldAtNanos);
    }

    /**
     * Returns the time up to which firings are due. This machine's clock must have reached a firing, too, or a job that
     * fires at midnight would see yesterday's date. A clock that is far behind delays a job by at most
     * {@link JobMemory#CLOCK_ERROR_MILLIS}.
     */
    long dueMillis() {
        long log = logMillis();
        long own = workers.signals().now(TimeUnit.MILLISECONDS);
        return Math.max(log - JobMemory.CLOCK_ERROR_MILLIS, Math.min(log, own));
    }
}
