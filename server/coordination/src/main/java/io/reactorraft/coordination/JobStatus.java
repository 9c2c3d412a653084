package io.reactorraft.coordination;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The group's record of a job. All times are those of the log.
 *
 * @param schedule its {@link Schedule#description}
 * @param owner the instance that last took the job over; null: that instance is gone, or nobody has
 * @param nextFiring the first firing that is not dealt with. It lies in the past if the job is overdue or paused. Null: the schedule has
 *     no more firings, or a fixed delay waits for the end of the open run
 * @param runRequested whether an operator has asked for a run that has not begun yet
 * @param rememberedSince firings from before this time are unknown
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
     * A run, as in {@link Firing}.
     *
     * @param instance where it began
     * @param ended null: it is open
     * @param error the beginning of what a failed run threw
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
        /** It has not ended. */
        OPEN,
        SUCCEEDED,
        FAILED,
        /** It was cancelled, or its owner died before the outcome was recorded. */
        BROKEN_OFF,
        /** It was open in the state from which the group began anew. */
        UNKNOWN
    }

    /** Runs by their outcome, and firings that had no run of their own: see {@link JobEvent.Kind}. */
    public record Counts(
            long succeeded, long failed, long brokenOff, long merged, long missed, long unknown, long skipped) {}
}
