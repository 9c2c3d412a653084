package io.reactorraft.coordination.internal.job;

import io.reactorraft.coordination.Firing;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.JobEvent;
import io.reactorraft.coordination.Wiring;
import io.reactorraft.coordination.internal.job.SchedulerThread.Ends;
import io.reactorraft.coordination.internal.state.JobRules;
import io.reactorraft.coordination.proto.JobCounts;
import io.reactorraft.coordination.proto.RunOutcome;
import io.reactorraft.coordination.proto.StoredJob;
import io.reactorraft.coordination.proto.StoredRun;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A recorder outside the group, for one job. It sees the runs, and compares them with what the group reports, also across a restore.
 */
final class JobLedger {
    /** The log's time is wrong by up to 9 s either way. */
    private static final Duration LOG_ERROR = Duration.ofSeconds(18);

    private final Job job;
    private final JobSpec spec;
    private final JobWorld world;
    private final Duration clockError;
    private final List<String> violations = new ArrayList<>();
    private final Set<String> begun = new HashSet<>();
    private final Map<Long, JobInstance> called = new HashMap<>(); // by token
    private final Map<Long, RunOutcome> outcomes = new HashMap<>();
    private final Set<Long> ran = new HashSet<>(); // scheduled times
    private final Set<Long> claimedAhead = new HashSet<>();
    private final Set<Long> freed = new HashSet<>(); // tokens
    private final List<StoredRun> brokenOff = new ArrayList<>();
    private final Set<Long> reported = new HashSet<>();
    private final List<Running> running = new ArrayList<>();
    private StoredJob known = StoredJob.getDefaultInstance();
    private long firstSince;
    private long highestToken;
    private @Nullable Instant lastEnd;
    private long lost;
    private Instant lastClaim = Instant.EPOCH;
    private long session; // of the last claim
    private boolean owesRetry;
    private boolean endedAhead;

    private record Running(JobInstance instance, int pauses, long token, long session, Ends ends) {}

    /** @param clockError by how much the clock of an instance may be ahead */
    JobLedger(Job job, JobWorld world, Duration clockError) {
        this.job = job;
        this.spec = Wiring.specOf(job);
        this.world = world;
        this.clockError = clockError;
    }

    Job job() {
        return job;
    }

    /** The method is called. */
    void begin(JobInstance instance, Firing firing, Ends ends, Instant readyFrom) {
        Instant now = world.now();
        boolean wasAhead = claimedAhead.contains(firing.scheduledTime().toEpochMilli());
        called.put(firing.fencingToken(), instance);
        ran.add(firing.scheduledTime().toEpochMilli());
        require(!now.isBefore(readyFrom), firing + " runs on an instance that is not ready");
        require(begun.add(firing.scheduledTime() + "#" + firing.attempt()), firing + " begins twice");
        require(!hasCalendar() || isFiring(firing.scheduledTime().toEpochMilli()), firing + " is not in the calendar");
        require(wasAhead || !firing.scheduledTime().isAfter(now.plus(clockError)), firing + " begins early, at " + now);
        require(firing.fencingToken() > highestToken, firing + " has a token that does not rise");
        highestToken = firing.fencingToken();
        // Nothing can stop a process that stands still.
        running.removeIf(each -> each.instance.member().isGone() || each.instance.pauses() != each.pauses);
        require(running.stream().allMatch(each -> isGivenUp(each, instance)), firing + " begins beside an open run");
        running.add(new Running(instance, instance.pauses(), firing.fencingToken(), session, ends));
        JobSpec.Pace fixed = spec.pace();
        if (fixed != null && fixed.fromEnd() && lastEnd != null && firing.attempt() == 1) {
            require(
                    wasAhead || !now.plus(LOG_ERROR).isBefore(lastEnd.plus(fixed.length())),
                    firing + " begins too soon after " + lastEnd);
        }
    }

    /** Work that no cancel ends holds other instances up while its session lasts, and its own instance until it is freed. */
    private boolean isGivenUp(Running run, JobInstance next) {
        return run.ends != Ends.AT_A_CANCEL
                && !world.group().newest().sessions().containsKey(run.session)
                && (!run.instance.equals(next) || freed.contains(run.token));
    }

    /** An operator has ended the session of this instance. */
    void free(String instance) {
        running.stream().filter(each -> each.instance.id().equals(instance)).forEach(each -> freed.add(each.token));
    }

    /** The method has ended. */
    void end(Firing firing, RunOutcome outcome) {
        running.removeIf(each -> each.token == firing.fencingToken());
        outcomes.putIfAbsent(firing.fencingToken(), outcome);
    }

    /** The group goes on from an older state, or from none. */
    void beginAnew(@Nullable StoredJob restored) {
        lastEnd = null;
        owesRetry = false;
        if (spec.maxRepeats() > 0 && world.group().onlyGroupFor().isPresent()) {
            begun.clear(); // such a job would rather run twice than never
        }
        if (restored != null) {
            known = restored;
        } else {
            known = StoredJob.newBuilder().setNext(known.getNext()).build();
        }
    }

    /** What the group knows after an entry. */
    void see(@Nullable StoredJob after) {
        if (after == null || after.getRevision() == known.getRevision()) {
            return;
        }
        StoredJob before = known;
        known = after;
        if (before.getRevision() == 0) {
            firstSince = firstSince == 0 ? after.getSince() : firstSince;
            if (before.getNext() != 0
                    && hasCalendar()) { // the group reports them as unknown, by the time since which it remembers
                reported.addAll(firings(before.getNext(), Math.min(after.getSince(), after.getNext() - 1)));
            }
            return;
        }
        lost += lost(after.getCounts()) - lost(before.getCounts());
        if (after.getSettled() != before.getSettled() && hasCalendar()) {
            seeSettled(before, after);
        }
        if (!before.hasOpen() && after.hasOpen()) {
            seeClaim(before.getLast(), after.getOpen());
        }
        if (before.hasOpen() && !after.hasOpen()) {
            seeOutcome(after.getLast());
        } else if (before.hasLast()
                && after.getLast().getFence() == before.getLast().getFence()
                && after.getLast().getOutcome() != before.getLast().getOutcome()) {
            require(world.group().version() >= 4, "a late outcome counts under earlier rules", after);
            require(!after.hasOpen(), "a late outcome counts though a later run was claimed", after);
            brokenOff.removeIf(run -> run.getFence() == after.getLast().getFence());
            seeOutcome(after.getLast());
        }
    }

    /** A next firing that is not in the calendar stands for a firing that was postponed. */
    private void seeSettled(StoredJob before, StoredJob after) {
        List<Long> settled = firings(before.getNext(), after.getSettled());
        int due = settled.size() + (isFiring(before.getNext()) ? 0 : 1) - (isFiring(after.getNext()) ? 0 : 1);
        long counted = withoutRun(after.getCounts()) - withoutRun(before.getCounts()) + (after.hasOpen() ? 1 : 0);
        require(counted == due, "the group counts " + counted + " of " + due + " firings from " + before.getNext());
        reported.addAll(settled);
    }

    private void seeClaim(StoredRun last, StoredRun run) {
        lastClaim = world.now();
        session = Objects.requireNonNull(world.holderOfRuns(job.id())).id();
        if (world.group().isAhead() && run.getScheduled() <= run.getBegan()) {
            claimedAhead.add(run.getScheduled());
        }
        require(last.getOutcome() != RunOutcome.RUN_BROKEN_OFF || last.getReported(), "nobody reports", last);
        require(run.getAttempt() - run.getRetries() <= spec.maxRepeats() + 1, "a run is repeated too often", run);
        require(run.getRetries() <= spec.maxRetries(), "a run is tried too often", run);
        long late = run.getBegan() - last.getEnded() - spec.retryMillis();
        if (run.getAttempt() == 1) {
            require(!owesRetry || late + clockSlack() > spec.latenessMillis(), "a failed run is not tried again", last);
        } else if (run.getRetries() > last.getRetries()) {
            require(last.getOutcome() == RunOutcome.RUN_FAILED, "a run is tried again that has not failed", last);
            require(endedAhead || late + clockSlack() >= 0, "a retry comes too soon", run);
        }
    }

    /** An owner's idea of the log's time may come from an earlier leader. */
    private long clockSlack() {
        return world.group().hadWrongClocks() ? LOG_ERROR.toMillis() : 0;
    }

    private void seeOutcome(StoredRun run) {
        if (run.getOutcome() == RunOutcome.RUN_BROKEN_OFF) {
            brokenOff.add(run);
        } else if (run.getError().startsWith(TimeoutException.class.getName())) {
            require(outcomes.containsKey(run.getFence()), "a timeout closes a run that goes on", run);
            require(!world.now().isBefore(lastClaim.plus(job.timeout().orElseThrow())), "a timeout is early", run);
        } else {
            require(outcomes.get(run.getFence()) == run.getOutcome(), "the group has an untrue outcome", run);
        }
        lastEnd = world.now();
        endedAhead = world.group().isAhead();
        owesRetry = run.getOutcome() == RunOutcome.RUN_FAILED
                && run.getRetries() < spec.maxRetries()
                && world.group().version() >= 3;
    }

    private boolean isFiring(long time) {
        return !firings(time, time).isEmpty();
    }

    private static long withoutRun(JobCounts counts) {
        return counts.getMerged() + counts.getMissed() + counts.getUnknown() + counts.getSkipped();
    }

    private static long lost(JobCounts counts) {
        return counts.getMissed() + counts.getUnknown();
    }

    private boolean hasCalendar() {
        return spec.pace() == null;
    }

    private List<Long> firings(long from, long until) {
        List<Long> found = new ArrayList<>();
        Instant next = job.schedule().next(Instant.ofEpochMilli(from - 1));
        while (next != null && next.toEpochMilli() <= until) {
            found.add(next.toEpochMilli());
            next = job.schedule().next(next);
        }
        return found;
    }

    /** Each firing until then ran, was merged, or is reported as missed, broken off or unknown. */
    void requireAllSettled(Instant until) {
        require(known.getRevision() != 0, "the group does not know the job");
        require(known.getNext() > until.toEpochMilli(), "the job is overdue: " + known);
        require(!known.hasOpen() || known.getOpen().getBegan() > until.toEpochMilli(), "a run stays open: " + known);
        require(
                !JobRules.isUnreported(known.getLast()) || (lastEnd != null && lastEnd.isAfter(until)),
                "nobody reports",
                known.getLast());
        JobSpec.Pace fixed = spec.pace();
        if (fixed != null) {
            Instant latest = world.now().plus(fixed.length()).plus(LOG_ERROR);
            require(known.hasOpen() || known.getNext() <= latest.toEpochMilli(), "the job stands still", known);
        } else {
            firings(firstSince + 1, until.toEpochMilli())
                    .forEach(time ->
                            require(reported.contains(time), "a firing has vanished", Instant.ofEpochMilli(time)));
        }
    }

    /** Planned restarts lose only a run that has begun, and outlasts the patience of the stop. The application hears of each firing. */
    void requireNoneLost(Instant until) {
        require(lost == 0 && !called.isEmpty(), "with planned restarts alone, firings were lost", known);
        for (StoredRun run : brokenOff) {
            JobInstance instance = called.get(run.getFence());
            require(instance != null, "a planned stop gives up a firing whose method was never called", run);
            require(instance == null || instance.hasCutRunsOff(), "a planned stop does not wait for a run", run);
            require(isTold(JobEvent.Kind.BROKEN_OFF, run.getScheduled()), "no event tells of a lost run", run);
        }
        if (hasCalendar()) {
            for (long time : firings(firstSince + 1, until.toEpochMilli())) {
                require(ran.contains(time) || isTold(JobEvent.Kind.MERGED, time), "no event tells of a firing", time);
            }
        }
    }

    private boolean isTold(JobEvent.Kind kind, long time) {
        return world.events().stream()
                .filter(event -> event.kind() == kind && event.job().equals(job.id()))
                .anyMatch(event -> event.firstTime().toEpochMilli() <= time
                        && time <= event.scheduledTime().toEpochMilli());
    }

    List<String> violations() {
        return violations;
    }

    private void require(boolean holds, String otherwise, Object subject) {
        if (!holds) {
            require(false, otherwise + ": " + subject);
        }
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            violations.add("job '" + job.id() + "': " + otherwise);
        }
    }
}
