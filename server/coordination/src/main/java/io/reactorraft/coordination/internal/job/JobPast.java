package io.reactorraft.coordination.internal.job;

import io.reactorraft.coordination.backend.Backend;
import io.reactorraft.coordination.internal.state.JobMemory;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.proto.JobCommand;
import io.reactorraft.coordination.proto.RunOutcome;
import io.reactorraft.coordination.proto.StoredJob;
import io.reactorraft.coordination.proto.StoredRun;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** What this instance knows of a job beyond the group's memory: since when it has the job, and what earlier groups said. On the {@link JobThread}. */
final class JobPast {
    /** A group that answers so soon was there when the job came. The group accepts a beginning so far back. */
    private static final long PROMPT_MILLIS = JobMemory.CLOCK_ERROR_MILLIS / 2;

    private final Backend backend;
    private final JobClock age;
    private final long cameByOwnClock;
    private @Nullable StoredJob earlier;
    private String earlierMembership = "";
    private boolean sawNoMemory;
    private boolean hasToldItsWait;
    private long reportedFence;

    JobPast(Backend backend, Workers workers) {
        this.backend = backend;
        this.cameByOwnClock = workers.signals().now(TimeUnit.MILLISECONDS);
        this.age = JobClock.told(workers, 0);
    }

    void sawNoMemory() {
        sawNoMemory = true;
        hasToldItsWait = true; // timers have run the firings
    }

    void saw(StoredJob job) {
        hasToldItsWait |= earlier == null && age.logMillis() <= PROMPT_MILLIS;
        earlier = job;
        earlierMembership = backend.id();
        sawNoMemory = false;
    }

    /** Makes a job that the group does not know. Firings that were due while this instance waited for the group are not left out. */
    JobCommand.Builder create(JobPlan plan, JobLink.Reply reply) {
        long now = reply.clock().logMillis();
        boolean wasForgotten = backend.onlyGroupFor().isPresent() && earlierMembership.equals(backend.id());
        if (wasForgotten) {
            return plan.create(now, now, null);
        }
        if (sawNoMemory || earlier != null) {
            return plan.create(now, now + JobMemory.CLOCK_ERROR_MILLIS, earlier);
        }
        long from = plan.hasCalendar() ? cameAt(reply) : now;
        return plan.create(from, now - from <= PROMPT_MILLIS ? from : now, null);
    }

    /** When this instance got the job, by the time of the log. The entry got its time between the command and the answer. */
    private long cameAt(JobLink.Reply reply) {
        JobClock log = reply.clock();
        long earliest = log.toldMillis() - TimeUnit.NANOSECONDS.toMillis(log.toldAtNanos() - age.toldAtNanos());
        long latest = log.toldMillis() - TimeUnit.NANOSECONDS.toMillis(reply.sentAtNanos() - age.toldAtNanos());
        return Math.max(earliest, Math.min(latest, cameByOwnClock));
    }

    /** Null, unless an instance that came later has made the job, and has left firings out. */
    JobCommand.@Nullable Builder addWait(JobPlan plan, StoredJob known, JobLink.Reply reply) {
        JobCommand.Builder command = hasToldItsWait ? null : plan.countFrom(known, cameAt(reply));
        hasToldItsWait = command == null;
        return command;
    }

    /** True once for a run that was open when the memory began anew. The group keeps no note of this report. */
    boolean reportsUnknownRun(StoredJob known, long now) {
        StoredRun run = known.getLast();
        boolean isNews = run.getOutcome() == RunOutcome.RUN_UNKNOWN
                && run.getFence() != reportedFence
                && now - age.logMillis() <= known.getSince();
        reportedFence = run.getFence();
        return isNews;
    }

    /** No earlier group has run a firing from this time on. Empty: the memory begins anew only by an operator's restore. */
    OptionalLong untouchedSince(long now) {
        return backend.onlyGroupFor().stream()
                .mapToLong(time -> now - time.toMillis() + JobMemory.CLOCK_ERROR_MILLIS)
                .findAny();
    }
}
