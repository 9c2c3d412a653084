package io.reactorraft.coordination;

import io.reactorraft.coordination.proto.JobCounts;
import io.reactorraft.coordination.proto.RunOutcome;
import io.reactorraft.coordination.proto.StoredJob;
import io.reactorraft.coordination.proto.StoredRun;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A recorder outside the group, for one job. It sees the runs, and compares them with what the group reports, also across a restore.
 */
final class JobLedger {
    /** The log's time is wrong by up to 9 s either way. */
    private static final Duration LOG_ERROR = Duration.ofSeconds(18);

    private final Job job;
    private final Duration clockError;
    private final List<String> violations = new ArrayList<>();
    private final Set<String> begun = new HashSet<>();
    private final Set<Long> tokensEnded = new HashSet<>();
    private final Set<Long> reported = new HashSet<>();
    private final List<Running> running = new ArrayList<>();
    private StoredJob known = StoredJob.getDefaultInstance();
    private long firstSince;
    private long highestToken;
    private @Nullable Instant lastEnd;
    private long lost;
    private int runs;

    private record Running(JobInstance instance, int pauses, long token) {}

    /** @param clockError by how much the clock of an instance may be ahead */
    JobLedger(Job job, Duration clockError) {
        this.job = job;
        this.clockError = clockError;
    }

    Job job() {
        return job;
    }

    /** The work begins. */
    void begin(JobInstance instance, Firing firing, Instant now) {
        runs++;
        require(begun.add(firing.scheduledTime() + "#" + firing.attempt()), firing + " begins twice");
        require(firing.attempt() <= job.maxRepeats() + 1, firing + " is repeated too often");
        require(!firing.scheduledTime().isAfter(now.plus(clockError)), firing + " begins early, at " + now);
        require(firing.fencingToken() > highestToken, firing + " has a token that does not rise");
        highestToken = firing.fencingToken();
        // Nothing can stop a process that stands still.
        running.removeIf(each -> each.instance.member().isGone() || each.instance.pauses() != each.pauses);
        require(running.isEmpty(), firing + " begins beside an open run");
        running.add(new Running(instance, instance.pauses(), firing.fencingToken()));
        if (job.schedule() instanceof Interval fixed && fixed.fromEnd() && lastEnd != null && firing.attempt() == 1) {
            require(
                    !now.plus(LOG_ERROR).isBefore(lastEnd.plus(fixed.length())),
                    firing + " begins too soon after " + lastEnd);
        }
    }

    /** The work has ended, or was cancelled. */
    void end(Firing firing, boolean cancelled) {
        running.removeIf(each -> each.token == firing.fencingToken());
        if (!cancelled) {
            tokensEnded.add(firing.fencingToken());
        }
    }

    /** The group goes on from an older state, or from none. */
    void beginAnew(@Nullable StoredJob restored) {
        lastEnd = null;
        if (restored != null) {
            known = restored;
        } else {
            known = StoredJob.newBuilder().setNext(known.getNext()).build();
        }
    }

    /** What the group knows after an entry. */
    void see(@Nullable StoredJob after, Instant now) {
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
            List<Long> settled = firings(before.getNext(), after.getSettled());
            long counted = withoutRun(after.getCounts()) - withoutRun(before.getCounts()) + (after.hasOpen() ? 1 : 0);
            require(counted == settled.size(), "the group counts " + counted + " firings for " + settled);
            reported.addAll(settled);
        }
        if (before.hasOpen() && !after.hasOpen()) {
            StoredRun run = after.getLast();
            boolean hasOutcome =
                    run.getOutcome() == RunOutcome.RUN_SUCCEEDED || run.getOutcome() == RunOutcome.RUN_FAILED;
            require(!hasOutcome || tokensEnded.contains(run.getFence()), "the group has an outcome of no run: " + run);
            lastEnd = now;
        }
    }

    private static long withoutRun(JobCounts counts) {
        return counts.getMerged() + counts.getMissed() + counts.getUnknown() + counts.getSkipped();
    }

    private static long lost(JobCounts counts) {
        return counts.getMissed() + counts.getUnknown() + counts.getBrokenOff();
    }

    private boolean hasCalendar() {
        return !(job.schedule() instanceof Interval);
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
        if (hasCalendar()) {
            firings(firstSince + 1, until.toEpochMilli())
                    .forEach(time -> require(reported.contains(time), Instant.ofEpochMilli(time) + " has vanished"));
        }
    }

    void requireNoneLost() {
        require(lost == 0 && runs > 0, "with planned restarts alone, " + lost + " firings were lost: " + known);
    }

    List<String> violations() {
        return violations;
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            violations.add("job '" + job.id() + "': " + otherwise);
        }
    }
}
