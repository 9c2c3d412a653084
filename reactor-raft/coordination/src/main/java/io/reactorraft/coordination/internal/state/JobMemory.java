package io.reactorraft.coordination.internal.state;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.rules.Rules;
import io.reactorraft.coordination.proto.JobBegin;
import io.reactorraft.coordination.proto.JobCommand;
import io.reactorraft.coordination.proto.JobDefine;
import io.reactorraft.coordination.proto.JobFinish;
import io.reactorraft.coordination.proto.JobPass;
import io.reactorraft.coordination.proto.JobResult;
import io.reactorraft.coordination.proto.Result;
import io.reactorraft.coordination.proto.Result.Outcome;
import io.reactorraft.coordination.proto.RunOutcome;
import io.reactorraft.coordination.proto.StoredJob;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The replicated state of all jobs: for each job its next firing, its open run, its last run and its counts. The owners
 * of jobs propose commands, and this class accepts or refuses them alike on every replica. So a firing is claimed at
 * most once, even if two instances both believe that they own the job. {@link JobRules} says how a single job changes.
 * The memory is empty under {@link Rules#FIRST}, and is used only on the apply thread.
 *
 * <p>Each run holds a lock, so the expiry of sessions also ends the runs of dead owners. A run is broken off if its
 * lock is released, or its session ends, before its outcome has arrived. From {@link Rules#FOURTH} on, the outcome may
 * still arrive afterwards.
 */
public final class JobMemory {
    /**
     * The permitted difference between clocks. When the memory begins anew, lost entries may have claimed firings that
     * lie this far in the future.
     */
    public static final long CLOCK_ERROR_MILLIS = 10_000;

    /** A job expires once no instance has had the job for this long. */
    public static final Duration EXPIRY = Duration.ofDays(7);

    /**
     * Jobs expire only at the heartbeat of a session that has sent this many heartbeats. So after a group was stopped
     * for weeks, its instances have time to come back and report their jobs.
     */
    public static final int BEATS_BEFORE_EXPIRY = 100;

    /**
     * If the log's time is set back by more than this, the affected jobs start afresh. After a smaller setback, the
     * jobs keep their claims.
     */
    public static final Duration MAX_SETBACK = Duration.ofDays(1);

    private final Host host;
    private final FreedLocks freed = new FreedLocks();
    private final NavigableMap<String, StoredJob> jobs = new TreeMap<>();

    /**
     * When the owners plan to retry failed runs, by the ids of the jobs. Only the owner knows a job's retries. This is for
     * listings alone, and no part of the replicated state: a replica that has missed the time learns it at the owner's next poll.
     */
    private final Map<String, Long> plannedRetries = new HashMap<>();

    /** The ids of the jobs with an open run, by the fencing token of the run's lock. */
    private final Map<Long, String> openRuns = new HashMap<>();

    /**
     * A lower bound of the times at which the jobs were last seen. It only saves scans, so replicas may differ in it.
     */
    private long earliestSeen = Long.MAX_VALUE;

    private long since;
    private boolean beginsAnew;

    /** The jobs' view of the coordination's state, of which they are a part. */
    interface Host {
        /** Returns the time of the entry that is being applied. */
        long millis();

        long nextNumber();

        boolean isHeld(String lock, long fence);

        boolean hasLeader(String leadership);

        /** Notifies the owner of a change that the owner may not have made itself. */
        void jobChanged(String id);
    }

    JobMemory(Host host) {
        this.host = host;
    }

    /**
     * Returns the name of the lock that a run holds. The name begins with the job's id, so the lock lies in the same
     * namespace as the job.
     */
    public static String lockOf(String job) {
        return Rules.lockOfRun(job);
    }

    FreedLocks freed() {
        return freed;
    }

    /** Returns when the job's owner plans to retry the last run, or 0 if this replica knows of no such plan. */
    public long plannedRetry(StoredJob job) {
        long time = plannedRetries.getOrDefault(job.getId(), 0L);
        boolean holds = !job.hasOpen()
                && JobRules.isRetriable(job, Job.MAX_RETRIES)
                && time > job.getLast().getEnded();
        return holds ? time : 0;
    }

    /** Returns all jobs by their ids. The map is not a copy. */
    public NavigableMap<String, StoredJob> all() {
        return jobs;
    }

    /**
     * Returns the time before which firings are unknown, also for jobs that are created later. Returns 0 if the memory
     * has never begun anew.
     */
    long since() {
        return since;
    }

    /** Returns whether the next entry sets {@link #since}. */
    boolean beginsAnew() {
        return beginsAnew;
    }

    /**
     * Applies a command. The result has the job and the log's time even after a refusal, so the sender can decide
     * again.
     */
    Result apply(JobCommand command, Rules rules) {
        String id = command.getId();

        Commands.requireLength("the id of a job, with its namespace,", lockOf(id));
        requireText("the id of an instance", command.getInstance(), Limits.MAX_NAME);
        requireText("the description of a schedule", command.getDefine().getSchedule(), Limits.MAX_JOB_TEXT);
        requireText("the error of a run", command.getFinish().getError(), Limits.MAX_JOB_TEXT);
        StoredJob before = jobs.get(id);
        boolean hasRulesV3 = rules.include(Rules.THIRD);
        // Before version 3, its commands must change nothing, so that an old log gives the same state as before.
        boolean isKnown = hasRulesV3 || !JobRules.needsThirdRules(command);
        boolean done =
                isKnown && (before == null ? command.hasDefine() && create(command) : change(before, command, rules));
        JobResult.Builder result = JobResult.newBuilder().setTime(host.millis()).setThirdRules(hasRulesV3);
        StoredJob after = jobs.get(id);
        if (after != null) {
            result.setJob(after);
        }
        return Result.newBuilder()
                .setOutcome(done ? Outcome.DONE : Outcome.REFUSED)
                .setJob(result)
                .build();
    }

    private static void requireText(String what, String text, int max) {
        if (text.length() > max) {
            throw new RaftException.Rejected(what + " has up to " + max + " characters, got " + text.length());
        }
    }

    private boolean create(JobCommand command) {
        JobDefine define = command.getDefine();
        long now = host.millis();
        // A command that comes very late would make the job remember a time of which the group knows nothing.
        if (command.getRevision() != 0 || define.getSince() < now - CLOCK_ERROR_MILLIS || define.getNext() <= 0) {
            return false;
        }
        if (jobs.size() >= Limits.MAX_JOBS) {
            throw new RaftException.Rejected("the group remembers " + Limits.MAX_JOBS
                    + " jobs, and takes no more. A job expires " + EXPIRY.toDays() + " days after its last instance");
        }
        restore(StoredJob.newBuilder()
                .setId(command.getId())
                .setRevision(host.nextNumber())
                .setSchedule(define.getSchedule())
                .setSeen(now)
                .setSince(Math.max(since, define.getSince()))
                .setNext(define.getNext())
                .build());
        return true;
    }

    private boolean change(StoredJob before, JobCommand command, Rules rules) {
        if (command.hasLook()) {
            // A poll keeps the revision, so that the polls of other instances do not outdate the owner's commands.
            StoredJob.Builder seen = before.toBuilder().setSeen(host.millis());
            restore((command.getLook().getOwns() ? seen.setOwner(command.getInstance()) : seen).build());
            if (command.getLook().getOwns()) {
                plannedRetries.put(command.getId(), command.getRevision());
            }
            return true;
        }
        if (command.hasForget()) {
            return forget(before);
        }
        if (command.hasPass() && isDuplicatePass(before, command)) {
            return true;
        }
        StoredJob.Builder job = before.toBuilder();
        if (command.hasFinish() && JobRules.takesLateOutcome(before, command.getFinish())) {
            return finishLate(job, command.getFinish(), rules);
        }
        if (command.hasRunNow() || command.hasPause()) {
            applyOperatorRequest(job, command);
            storeAndNotify(job);
            return true;
        }
        boolean changed = command.hasFinish() ? finish(job, command.getFinish()) : claim(job, command);
        if (changed) {
            store(job.setSeen(host.millis()));
        }
        if (changed && command.hasDefine()) {
            host.jobChanged(job.getId());
        }
        return changed;
    }

    /** Removes a job, unless an open run or a holder of its leadership shows that an instance still has the job. */
    private boolean forget(StoredJob job) {
        if (job.hasOpen() || host.hasLeader(job.getId())) {
            return false;
        }
        jobs.remove(job.getId());
        plannedRetries.remove(job.getId());
        host.jobChanged(job.getId());
        return true;
    }

    /**
     * Returns whether the sender's own pass was already applied. Such a duplicate must count as done, because the
     * sender reports the firings only once it knows that its own command has settled them.
     */
    private static boolean isDuplicatePass(StoredJob job, JobCommand command) {
        JobPass pass = command.getPass();
        return job.getRevision() == command.getRevision() + 1
                && job.getOwner().equals(command.getInstance())
                && (pass.getWhy() == JobPass.Why.BROKEN_OFF_REPORTED
                        ? job.getLast().getReported()
                        : job.getSettled() == pass.getLast());
    }

    private void applyOperatorRequest(StoredJob.Builder job, JobCommand command) {
        if (command.hasPause()) {
            JobRules.pause(job, command.getPause(), host.millis());
        } else if (job.getRequested() == 0) {
            job.setRequested(host.millis());
        }
    }

    /**
     * Applies an owner's decision, unless it rests on an outdated revision or a run is open. If this returns false, the
     * caller discards the builder.
     */
    private boolean claim(StoredJob.Builder job, JobCommand command) {
        if (job.getRevision() != command.getRevision() || job.hasOpen()) {
            return false;
        }
        job.setOwner(command.getInstance());
        return switch (command.getActionCase()) {
            case DEFINE -> redefine(job, command.getDefine());
            case REWIND -> JobRules.rewind(job, command.getRewind().getNext(), host.millis());
            case PASS -> JobRules.pass(job, command.getPass(), host.millis());
            case BEGIN -> begin(job, command.getBegin(), command.getInstance());
            default -> false;
        };
    }

    private static boolean redefine(StoredJob.Builder job, JobDefine define) {
        job.setSchedule(define.getSchedule()).setNext(define.getNext());
        return define.getNext() > job.getSettled();
    }

    private boolean begin(StoredJob.Builder job, JobBegin begin, String instance) {
        return host.isHeld(lockOf(job.getId()), begin.getFence())
                && JobRules.begin(job, begin, instance, host.millis());
    }

    private boolean finish(StoredJob.Builder job, JobFinish finish) {
        RunOutcome outcome = finish.getOutcome();
        boolean isOutcome = outcome == RunOutcome.RUN_SUCCEEDED
                || outcome == RunOutcome.RUN_FAILED
                || outcome == RunOutcome.RUN_BROKEN_OFF;
        if (!isOutcome || !job.hasOpen() || job.getOpen().getFence() != finish.getFence()) {
            return false;
        }
        JobRules.close(job, outcome, finish.getError(), host.millis());
        return true;
    }

    /**
     * Applies an outcome whose run the group has already closed. The sender tries again until version 4 is in force.
     * Another instance may own the job by then, so the owner is notified.
     */
    private boolean finishLate(StoredJob.Builder job, JobFinish finish, Rules rules) {
        if (!rules.include(Rules.FOURTH)) {
            return false;
        }
        JobRules.closeLate(job, finish, host.millis());
        storeAndNotify(job);
        return true;
    }

    /** Breaks off the run that held this grant, if there is such a run. Called at the end of every grant. */
    void lockReleased(long fence) {
        String id = openRuns.isEmpty() ? null : openRuns.get(fence);
        if (id != null) {
            StoredJob.Builder job = Objects.requireNonNull(jobs.get(id)).toBuilder();
            JobRules.close(job, RunOutcome.RUN_BROKEN_OFF, "", host.millis());
            storeAndNotify(job);
        }
    }

    /** Forgets the jobs that no instance has any more. */
    void expire() {
        long limit = host.millis() - EXPIRY.toMillis();
        if (earliestSeen < limit) {
            jobs.values().removeIf(job -> job.getSeen() < limit && !job.hasOpen());
            plannedRetries.keySet().retainAll(jobs.keySet());
            earliestSeen =
                    jobs.values().stream().mapToLong(StoredJob::getSeen).min().orElse(Long.MAX_VALUE);
        }
    }

    /**
     * Begins the memory anew because claims may have been lost, as after a restore. Open runs get an unknown outcome.
     * The present time is known only at the next entry, so {@link #beforeEntry} does the rest.
     */
    void beginAnew() {
        beginsAnew = true;
        for (StoredJob each : List.copyOf(jobs.values())) {
            StoredJob.Builder job = each.toBuilder().clearRequested();
            if (job.hasOpen()) {
                JobRules.close(job, RunOutcome.RUN_UNKNOWN, "", job.getOpen().getBegan());
            }
            store(job);
        }
    }

    /** Runs before every command. After a new beginning, it sets the time before which firings are unknown. */
    void beforeEntry() {

        if (beginsAnew) {
            beginsAnew = false;
            since = Math.max(since, host.millis() + CLOCK_ERROR_MILLIS);
            List.copyOf(jobs.values())
                    .forEach(job -> storeAndNotify(job.toBuilder().setSince(Math.max(since, job.getSince()))));
        }
    }

    /**
     * Adapts the jobs after the log's time was set back. Firings that were claimed too early have run, and must not run
     * again. But a clock that was years ahead must not stop a job for years: see {@link #MAX_SETBACK}.
     */
    void timeSetBack(long now) {
        long limit = now + MAX_SETBACK.toMillis();
        since = since > limit ? now : since;
        for (StoredJob each : List.copyOf(jobs.values())) {
            StoredJob.Builder job = each.toBuilder().setSeen(Math.min(now, each.getSeen()));
            if (Math.max(each.getSeen(), Math.max(each.getSince(), each.getResumed())) > limit) {
                JobRules.restartAt(job, now);
            }
            // The new revision makes the owner read the job again, and with it the log's time.
            storeAndNotify(job);
        }
    }

    private void storeAndNotify(StoredJob.Builder job) {
        store(job);
        host.jobChanged(job.getId());
    }

    private void store(StoredJob.Builder job) {
        restore(job.setRevision(job.getRevision() + 1).build());
    }

    /** Stores a job as it is, without raising its revision. */
    public void restore(StoredJob job) {
        StoredJob before = jobs.put(job.getId(), job);
        if (before != null && before.hasOpen()) {
            openRuns.remove(before.getOpen().getFence());
        }
        if (job.hasOpen()) {
            openRuns.put(job.getOpen().getFence(), job.getId());
        }
        earliestSeen = Math.min(earliestSeen, job.getSeen());
    }

    public void restore(long unknownBefore, boolean nextEntrySetsIt) {
        since = unknownBefore;
        beginsAnew = nextEntrySetsIt;
    }

    void clear() {
        jobs.clear();
        openRuns.clear();
        plannedRetries.clear();
        earliestSeen = Long.MAX_VALUE;
        restore(0, false);
    }
}
