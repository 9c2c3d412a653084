package io.reactorraft.coordination.internal.job;

import io.reactorraft.coordination.internal.backend.Backend;
import io.reactorraft.coordination.internal.state.JobMemory;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.proto.JobCommand;
import io.reactorraft.coordination.proto.RunOutcome;
import io.reactorraft.coordination.proto.StoredJob;
import io.reactorraft.coordination.proto.StoredRun;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the facts about one job that this instance knows and a new group does not: since when the instance has had the
 * job, and the job's last state in an earlier group.
 *
 * <p>{@link JobRunner} needs these facts to create the job in a group. Without them, firings that were due while the
 * instance waited for a group would go unnoticed, and a firing that a lost group has run could run again. Used only on
 * the {@link JobThread}.
 */
final class JobPast {
    /**
     * A group that replies within this time counts as having existed when the job was added. The value is well within
     * the time by which the group lets a new job's memory begin in the past.
     */
    private static final long PROMPT_MILLIS = JobMemory.CLOCK_ERROR_MILLIS / 2;

    private final Backend backend;

    /** A stopwatch that started when the application added the job. */
    private final JobClock age;

    private final long addedByOwnClock;

    /** The job as it was last seen, perhaps in a group that has been lost since. */
    private @Nullable StoredJob earlier;

    /** The id that this instance had when it last saw the job. The id changes with each membership. */
    private String earlierMembership = "";

    /** Whether the group could not remember jobs yet, so that the timers of members of 0.8 may have run firings without a claim. */
    private boolean sawNoMemory;

    /** Whether no firings from this instance's wait for the group remain to be added to the job. */
    private boolean isWaitCovered;

    /** The fencing token of the run that {@link #reportsUnknownRun} has checked last. */
    private long reportedFence;

    JobPast(Backend backend, Workers workers) {
        this.backend = backend;
        this.addedByOwnClock = workers.signals().now(TimeUnit.MILLISECONDS);
        this.age = JobClock.told(workers, 0);
    }

    void sawNoMemory() {
        sawNoMemory = true;
        isWaitCovered = true; // a missed firing is better than a repeated one
    }

    void saw(StoredJob job) {
        isWaitCovered |= earlier == null && age.logMillis() <= PROMPT_MILLIS;
        earlier = job;
        earlierMembership = backend.id();
        sawNoMemory = false;
    }

    /**
     * Returns the command that creates a job which the group does not know. The job includes the firings that were due
     * while this instance waited for the group.
     */
    JobCommand.Builder create(JobPlan plan, JobLink.Reply reply) {
        long now = reply.clock().logMillis();
        boolean wasForgotten = backend.onlyGroupFor().isPresent() && earlierMembership.equals(backend.id());
        if (wasForgotten) {
            // This same group knew the job and has forgotten it, so the job starts afresh.
            return plan.create(now, now, null);
        }
        if (sawNoMemory || earlier != null) {
            // A timer or a lost group with a fast clock may already have run the firings of the next seconds.
            return plan.create(now, now + JobMemory.CLOCK_ERROR_MILLIS, earlier);
        }
        long from = plan.hasCalendar() ? addedAt(reply) : now;
        return plan.create(from, now - from <= PROMPT_MILLIS ? from : now, null);
    }

    /**
     * Returns when the application added the job, in the log's time. The reply's entry got its time between the sending
     * of the command and the arrival of the reply. This machine's clock decides within these bounds.
     */
    private long addedAt(JobLink.Reply reply) {
        JobClock log = reply.clock();
        long earliest = log.toldMillis() - TimeUnit.NANOSECONDS.toMillis(log.toldAtNanos() - age.toldAtNanos());
        long latest = log.toldMillis() - TimeUnit.NANOSECONDS.toMillis(reply.sentAtNanos() - age.toldAtNanos());
        return Math.max(earliest, Math.min(latest, addedByOwnClock));
    }

    /**
     * Returns a command that adds the firings which were due while this instance waited for the group. Returns null
     * unless an instance that started later has created the job without these firings.
     */
    JobCommand.@Nullable Builder addWait(JobPlan plan, StoredJob known, JobLink.Reply reply) {
        JobCommand.Builder command = isWaitCovered ? null : plan.countFrom(known, addedAt(reply));
        isWaitCovered = command == null;
        return command;
    }

    /**
     * Returns whether to report the last run, because it was open when the memory began anew. The group does not record
     * this report. So each instance reports the run at most once, and only if it had the job at that time.
     */
    boolean reportsUnknownRun(StoredJob known, long now) {
        StoredRun run = known.getLast();
        boolean isNews = run.getOutcome() == RunOutcome.RUN_UNKNOWN
                && run.getFence() != reportedFence
                && now - age.logMillis() <= known.getSince();
        reportedFence = run.getFence();
        return isNews;
    }

    /**
     * Returns the time from which on no earlier group can have run a firing unknown to this group. The time is negative
     * if the group has all earlier claims, as with a database. The result is empty if the group does not manage itself,
     * so that only an operator's recovery makes the memory begin anew.
     */
    OptionalLong untouchedSince(long now) {
        return backend.onlyGroupFor().stream()
                .mapToLong(time -> now - time.toMillis() + JobMemory.CLOCK_ERROR_MILLIS)
                .findAny();
    }
}
