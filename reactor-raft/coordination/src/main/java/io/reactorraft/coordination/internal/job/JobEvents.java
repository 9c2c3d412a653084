package io.reactorraft.coordination.internal.job;

import io.reactorraft.coordination.JobEvent;
import io.reactorraft.coordination.JobEvent.Kind;
import io.reactorraft.coordination.internal.state.JobMemory;
import io.reactorraft.coordination.proto.JobPass;
import io.reactorraft.coordination.proto.StoredJob;
import io.reactorraft.coordination.proto.StoredRun;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports what became of the firings of one job, so that no firing is lost silently. {@link JobRunner} and
 * {@link JobRun} call this class, which makes a {@link JobEvent} for the job's subscriber. It also logs a warning for
 * timeouts, and for missed, unknown and broken-off firings. Thread-safe.
 */
final class JobEvents {
    private static final Logger LOG = LoggerFactory.getLogger(JobEvents.class);

    private final String job;
    private final Consumer<JobEvent> subscriber;

    /** The beginning of the memory for which unknown firings were last logged. Each beginning gets one warning. */
    private volatile long warnedOfSince;

    JobEvents(String job, Consumer<JobEvent> subscriber) {
        this.job = job;
        this.subscriber = subscriber;
    }

    /**
     * Reports a claimed run, and the earlier firings that were merged into the run.
     *
     * @param before the job as it was before the claim
     */
    void began(StoredRun run, StoredJob before, StoredJob after) {
        long merged = after.getCounts().getMerged() - before.getCounts().getMerged();
        if (merged > 0) {
            tell(Kind.MERGED, run.getFirst(), run.getScheduled(), merged, Duration.ZERO, null);
        }
        tell(Kind.BEGAN, run, Duration.ofMillis(run.getBegan() - run.getScheduled()), null);
    }

    void tell(Kind kind, StoredRun run, Duration duration, @Nullable Throwable error) {
        tell(kind, run.getFirst(), run.getScheduled(), 1, duration, error);
    }

    void timedOut(StoredRun run, Duration limit, Throwable error) {
        LOG.warn(
                "The run of the job '{}' has exceeded its timeout of {}. It stays open until its work ends, or the lock '{}' is freed",
                job,
                limit,
                JobMemory.lockOf(job));
        tell(Kind.FAILED, run, limit, error);
    }

    void unknown(StoredRun run) {
        LOG.warn(
                "The group does not know how the run of the job '{}' for {} has ended",
                job,
                Instant.ofEpochMilli(run.getScheduled()));
        tell(Kind.UNKNOWN, run, Duration.ZERO, null);
    }

    /**
     * Reports a pass that the group has accepted: either a broken-off run, or firings that were settled without a run.
     *
     * @param before the job as it was before the pass
     */
    void passed(JobPass pass, StoredJob before) {
        if (pass.getWhy() == JobPass.Why.BROKEN_OFF_REPORTED) {
            StoredRun run = before.getLast();
            LOG.warn(
                    "The run of the job '{}' for {} on {} was broken off",
                    job,
                    Instant.ofEpochMilli(run.getScheduled()),
                    run.getInstance());
            tell(Kind.BROKEN_OFF, run, Duration.ZERO, null);
            return;
        }
        if (pass.getCount() == 0) {
            return; // a firing was postponed
        }
        Kind kind = Kind.valueOf(pass.getWhy().name());
        Instant last = Instant.ofEpochMilli(pass.getLast());
        if (kind == Kind.MISSED) {
            LOG.warn("The job '{}' has missed {} firings, the last at {}", job, pass.getCount(), last);
        } else if (kind == Kind.UNKNOWN && before.getSince() != warnedOfSince) {
            warnedOfSince = before.getSince();
            LOG.warn(
                    "The group does not know whether the job '{}' ran at {}, since its memory begins at {}. It does not make up for that firing",
                    job,
                    Instant.ofEpochMilli(before.getNext()),
                    Instant.ofEpochMilli(before.getSince()));
        }
        tell(kind, before.getNext(), pass.getLast(), pass.getCount(), Duration.ZERO, null);
    }

    private void tell(Kind kind, long first, long last, long count, Duration duration, @Nullable Throwable error) {
        subscriber.accept(new JobEvent(
                job, kind, Instant.ofEpochMilli(first), Instant.ofEpochMilli(last), count, duration, error));
    }
}
