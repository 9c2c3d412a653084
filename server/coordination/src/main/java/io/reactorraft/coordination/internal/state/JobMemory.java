package io.reactorraft.coordination.internal.state;

import io.reactorraft.RaftException;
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
 * What the group remembers of its jobs; empty under {@link Rules#FIRST}. {@link JobRules} says how a single job changes. On the apply
 * thread.
 *
 * <p>A run is tied to a lock, so that the rules of sessions serve it: the run is broken off if the lock is released, or its session ends,
 * before the outcome has come. Since {@link Rules#FOURTH}, the outcome may still come afterwards.
 */
public final class JobMemory {
    /** By how much clocks may differ. After a new beginning, the lost entries may have claimed firings so far ahead. */
    public static final long CLOCK_ERROR_MILLIS = 10_000;

    /** A job expires once no instance has had it for so long. */
    public static final Duration EXPIRY = Duration.ofDays(7);

    /** Only the heartbeat of a session so old lets jobs expire. So the instances of a group that was stopped for weeks can come back. */
    public static final int BEATS_BEFORE_EXPIRY = 100;

    /** If the log's time was further ahead, a job begins anew. Else it waits until the time has passed its claims again. */
    public static final Duration MAX_SETBACK = Duration.ofDays(1);

    private final Host host;
    private final FreedLocks freed = new FreedLocks();
    private final WantedRules wanted = new WantedRules();
    private final NavigableMap<String, StoredJob> jobs = new TreeMap<>();
    private final Map<Long, String> openRuns = new HashMap<>(); // by fence
    private long earliestSeen =
            Long.MAX_VALUE; // no job was seen earlier; only saves work, so replicas may differ in it
    private long since;
    private boolean beginsAnew;

    /** What the jobs need of the state that they are part of. */
    interface Host {
        /** The time of the entry that is applied. */
        long millis();

        long nextNumber();

        boolean isHeld(String lock, long fence);

        boolean hasLeader(String leadership);

        /** A job has changed, and its owner may not know. */
        void jobChanged(String id);
    }

    JobMemory(Host host) {
        this.host = host;
    }

    /** The lock that a run holds. The id comes first, so that a client's namespace fits both. */
    public static String lockOf(String job) {
        return Rules.lockOfRun(job);
    }

    FreedLocks freed() {
        return freed;
    }

    /** By id. */
    public NavigableMap<String, StoredJob> all() {
        return jobs;
    }

    /** Firings before this time are unknown, also for a job that the group does not know; 0: the group never began anew. */
    long since() {
        return since;
    }

    /** Whether the next entry sets {@link #since}. */
    boolean beginsAnew() {
        return beginsAnew;
    }

    /** As {@link io.reactorraft.StateMachine#wantedVersion}. On any thread. */
    int wantedVersion() {
        return wanted.version();
    }

    Result apply(JobCommand command, Rules rules) {
        String id = command.getId();
        if (id.isEmpty() && command.getRevision() == Rules.THIRD_VERSION) {
            wanted.wantThird();
        }
        CoordinationState.requireLength("the id of a job, with its namespace,", lockOf(id));
        requireText("the id of an instance", command.getInstance(), Limits.MAX_NAME);
        requireText("the description of a schedule", command.getDefine().getSchedule(), Limits.MAX_JOB_TEXT);
        requireText("the error of a run", command.getFinish().getError(), Limits.MAX_JOB_TEXT);
        StoredJob before = jobs.get(id);
        boolean hasRulesV3 = rules.include(Rules.THIRD);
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
            StoredJob.Builder seen = before.toBuilder().setSeen(host.millis());
            restore((command.getLook().getOwns() ? seen.setOwner(command.getInstance()) : seen).build());
            return true;
        }
        if (command.hasForget()) {
            return forget(before);
        }
        if (command.hasPass() && isRepeated(before, command)) {
            return true;
        }
        StoredJob.Builder job = before.toBuilder();
        if (command.hasFinish() && JobRules.takesLateOutcome(before, command.getFinish())) {
            return finishLate(job, command.getFinish(), rules);
        }
        if (command.hasRunNow() || command.hasPause()) {
            steer(job, command);
            storeAndTell(job);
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

    private boolean forget(StoredJob job) {
        if (job.hasOpen() || host.hasLeader(job.getId())) {
            return false;
        }
        jobs.remove(job.getId());
        host.jobChanged(job.getId());
        return true;
    }

    /** The sender reports the firings once it knows that its own command has settled them. */
    private static boolean isRepeated(StoredJob job, JobCommand command) {
        JobPass pass = command.getPass();
        return job.getRevision() == command.getRevision() + 1
                && job.getOwner().equals(command.getInstance())
                && (pass.getWhy() == JobPass.Why.BROKEN_OFF_REPORTED
                        ? job.getLast().getReported()
                        : job.getSettled() == pass.getLast());
    }

    private void steer(StoredJob.Builder job, JobCommand command) {
        if (command.hasPause()) {
            JobRules.pause(job, command.getPause(), host.millis());
        } else if (job.getRequested() == 0) {
            job.setRequested(host.millis());
        }
    }

    /** What an owner decides from the revision that it knows. */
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

    /** The sender tries again until the version is in force. It may no longer own the job, so the owner is told. */
    private boolean finishLate(StoredJob.Builder job, JobFinish finish, Rules rules) {
        if (!rules.include(Rules.FOURTH)) {
            wanted.wantFourth(host.millis());
            return false;
        }
        JobRules.closeLate(job, finish, host.millis());
        storeAndTell(job);
        return true;
    }

    /** A grant of any name is over. */
    void lockReleased(long fence) {
        String id = openRuns.isEmpty() ? null : openRuns.get(fence);
        if (id != null) {
            StoredJob.Builder job = Objects.requireNonNull(jobs.get(id)).toBuilder();
            JobRules.close(job, RunOutcome.RUN_BROKEN_OFF, "", host.millis());
            storeAndTell(job);
        }
    }

    /** Forgets the jobs that no instance has any more. */
    void expire() {
        long limit = host.millis() - EXPIRY.toMillis();
        if (earliestSeen < limit) {
            jobs.values().removeIf(job -> job.getSeen() < limit && !job.hasOpen());
            earliestSeen =
                    jobs.values().stream().mapToLong(StoredJob::getSeen).min().orElse(Long.MAX_VALUE);
        }
    }

    /** Claims may be lost. Only the next entry tells the time. */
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

    /** Comes before every command. */
    void beforeEntry() {
        wanted.passTime(host.millis());
        if (beginsAnew) {
            beginsAnew = false;
            since = Math.max(since, host.millis() + CLOCK_ERROR_MILLIS);
            List.copyOf(jobs.values())
                    .forEach(job -> storeAndTell(job.toBuilder().setSince(Math.max(since, job.getSince()))));
        }
    }

    /** Firings that were claimed too early have run, and must not run again. But a clock that was years ahead must not end a job. */
    void timeSetBack(long now) {
        long limit = now + MAX_SETBACK.toMillis();
        since = since > limit ? now : since;
        for (StoredJob each : List.copyOf(jobs.values())) {
            StoredJob.Builder job = each.toBuilder().setSeen(Math.min(now, each.getSeen()));
            if (Math.max(each.getSeen(), Math.max(each.getSince(), each.getResumed())) > limit) {
                JobRules.restartAt(job, now);
            }
            storeAndTell(job); // the new revision has the owner ask for the time
        }
    }

    private void storeAndTell(StoredJob.Builder job) {
        store(job);
        host.jobChanged(job.getId());
    }

    private void store(StoredJob.Builder job) {
        restore(job.setRevision(job.getRevision() + 1).build());
    }

    /** Puts a job in as it is. */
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
        earliestSeen = Long.MAX_VALUE;
        restore(0, false);
    }
}
