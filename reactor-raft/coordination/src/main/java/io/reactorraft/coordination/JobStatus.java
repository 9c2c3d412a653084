package io.reactorraft.coordination;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The Raft group's replicated record of a job. All times are based on the timestamps in the Raft log.
 *
 * @param schedule the job's {@link Schedule#description}
 * @param owner the instance that last took over the job, or null if there is none or it is gone
 * @param nextFiring the earliest unprocessed firing, which is in the past if the job is overdue or paused. Null if the
 *     schedule has no more firings, or if a fixed-delay job is waiting for its current run to finish
 * @param runRequested whether an operator has requested a run that has not started yet
 * @param rememberedSince when the record starts. The group does not know whether earlier firings ran
 */
public record JobStatus(
        String id,
        String schedule,
        @Nullable String owner,
        @Nullable Instant nextFiring,
        boolean paused,
        boolean runRequested,
        @Nullable Run openRun,
        @Nullable Run lastRun,
        Instant rememberedSince,
        Counts counts) {

    /**
     * One run of a job. The first four components are described in {@link Firing}.
     *
     * @param instance the instance on which the run started
     * @param ended when the run ended, or null if it is in progress
     * @param error the error text of a failed run, possibly truncated
     */
    public record Run(
            Instant scheduledTime,
            long fencingToken,
            int attempt,
            boolean manual,
            String instance,
            Instant began,
            @Nullable Instant ended,
            Outcome outcome,
            @Nullable String error) {}

    /** The outcome of a run. */
    public enum Outcome {
        /** The run is in progress. */
        OPEN,
        SUCCEEDED,
        FAILED,
        /** The run was aborted: it was cancelled, or its instance crashed before the outcome was recorded. */
        BROKEN_OFF,
        /** The group restarted from an older state in which the run was still in progress. */
        UNKNOWN
    }

    /** The numbers of runs by outcome, and of firings that did not get their own run. See {@link JobEvent.Kind}. */
    public record Counts(
            long succeeded, long failed, long brokenOff, long merged, long missed, long unknown, long skipped) {}
}
