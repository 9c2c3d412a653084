package io.reactorraft.coordination;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Reports what happened to a job's firings while this instance owned the job, for metrics and logs. An event may be
 * lost if the instance crashes. The replicated counts are in {@link JobStatus}.
 *
 * @param job the id of the job
 * @param firstTime the scheduled time of the first firing that the event covers, including merged firings
 * @param scheduledTime the scheduled time of the last firing that the event covers. For {@code MERGED}, this may be the
 *     time of the run into which the firings were merged
 * @param count the number of firings, which is 1 for a run
 * @param duration the duration that the {@link Kind} describes, or zero
 * @param error the error of a failed run
 */
public record JobEvent(
        String job,
        Kind kind,
        Instant firstTime,
        Instant scheduledTime,
        long count,
        Duration duration,
        @Nullable Throwable error) {

    /** The kinds of events. */
    public enum Kind {
        /** A run started. The duration is the delay since its scheduled time. */
        BEGAN,
        /** A run has completed. The duration is that of the run. */
        SUCCEEDED,
        /** A run has ended with an error, or has exceeded its timeout. The duration is that of the run. */
        FAILED,
        /** A run was aborted, because it was cancelled or its instance crashed. The next instance that owns the job reports it. */
        BROKEN_OFF,
        /** Several firings were due at the same time, and were merged into one run for the latest firing. */
        MERGED,
        /** Firings were later than {@link Job#maxLateness}, and do not run. */
        MISSED,
        /**
         * Firings were due before the group started to record the job ({@link JobStatus#rememberedSince}), or the group does not know how
         * their run ended. They may have run, and do not run now.
         */
        UNKNOWN,
        /** Firings were due while the job was paused, and do not run. */
        SKIPPED,
        /** This instance took over the job, and waited for the previous owner's run to finish. The duration is the waiting time. */
        WAITED
    }
}
