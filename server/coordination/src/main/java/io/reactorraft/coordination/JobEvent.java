package io.reactorraft.coordination;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Reports what happened to firings of a job while this instance owned the job, for meters and logs. An instance that
 * dies may take an event with it. The group's own counts are in {@link JobStatus}.
 *
 * @param job the id of the job
 * @param firstTime the scheduled time of the first firing that the event is about, counting those that were merged into a run
 * @param scheduledTime the scheduled time of the last. Of MERGED, it may be that of the run into which the firings were merged
 * @param count how many firings; 1 for a run
 * @param duration as the kind says, or zero
 * @param error why a run has failed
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
        /** A run begins. The duration is its lateness. */
        BEGAN,
        /** A run has completed. The duration is that of the run. */
        SUCCEEDED,
        /** A run has ended with an error, or has exceeded its timeout. The duration is that of the run. */
        FAILED,
        /** A run was cancelled, or its owner died. Whoever owns the job next reports it. */
        BROKEN_OFF,
        /** Firings were due together with a later firing, which runs for all of them. */
        MERGED,
        /** Firings were later than {@link Job#maxLateness}, and do not run. */
        MISSED,
        /** Firings are from before the group's memory began. They may have run, and do not run now. */
        UNKNOWN,
        /** Firings were due while the job was paused, and do not run. */
        SKIPPED,
        /** This owner has waited for the open run of an earlier owner. The duration is that of the wait. */
        WAITED
    }
}
