package io.reactorraft.coordination.internal.job;

import static io.reactorraft.coordination.internal.state.JobRules.NEVER;

import io.reactorraft.coordination.internal.state.JobMemory;
import io.reactorraft.coordination.internal.state.JobRules;
import io.reactorraft.coordination.proto.JobBegin;
import io.reactorraft.coordination.proto.JobCommand;
import io.reactorraft.coordination.proto.JobDefine;
import io.reactorraft.coordination.proto.JobPass;
import io.reactorraft.coordination.proto.RunOutcome;
import io.reactorraft.coordination.proto.StoredJob;
import io.reactorraft.coordination.proto.StoredRun;
import java.time.Instant;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Decides from the schedule and the group's memory what an owner does next. Has no state. Times are milliseconds of the log's time. */
final class JobPlan {
    /** Firings that one step counts. A long gap takes several steps, so that no thread is busy for long. */
    static final int MAX_COUNTED = 1_000;

    /** Clocks that differ as they may do not put a job so far ahead. */
    private static final long AHEAD_MILLIS = 3 * JobMemory.CLOCK_ERROR_MILLIS;

    private final JobSpec job;
    private final JobSpec.@Nullable Pace interval;

    /** Firings that follow one another, and the first firing after them. */
    private record Span(long count, long last, long next) {}

    JobPlan(JobSpec job) {
        this.job = job;
        this.interval = job.pace();
    }

    /**
     * What an owner knows at a decision.
     *
     * @param now as {@link JobClock#dueMillis}
     * @param untouchedSince as {@link JobPast#untouchedSince}
     */
    record Moment(long now, boolean hasRulesV3, OptionalLong untouchedSince) {}

    /**
     * Makes a job that the group does not know.
     *
     * @param from the firings count from this time
     * @param since the group does not know whether firings before this time have run
     * @param earlier what an earlier group knew, perhaps before its last claims
     */
    JobCommand.Builder create(long from, long since, @Nullable StoredJob earlier) {
        long first =
                interval == null ? after(from) : from + interval.initialDelay().toMillis();
        if (earlier != null && hasSchedule(earlier) && earlier.getSeen() <= from + JobMemory.MAX_SETBACK.toMillis()) {
            first = earlier.getNext() == NEVER ? after(from) : earlier.getNext();
        }
        return JobCommand.newBuilder().setDefine(define(first).setSince(since));
    }

    JobSpec job() {
        return job;
    }

    boolean hasCalendar() {
        return interval == null;
    }

    /** Adds the firings of a calendar from this time until the beginning of a new job; null: there are none. */
    JobCommand.@Nullable Builder countFrom(StoredJob known, long from) {
        boolean isNew = interval == null && hasSchedule(known) && known.getSettled() == 0 && !known.hasOpen();
        return isNew && after(from) < Math.min(known.getNext(), known.getSince())
                ? JobCommand.newBuilder().setRevision(known.getRevision()).setDefine(define(after(from)))
                : null;
    }

    /** The command that is due for a job without an open run; null: none before {@link #wakeTime}. A begin lacks its fence. */
    JobCommand.@Nullable Builder next(StoredJob known, Moment moment) {
        long now = moment.now;
        JobCommand.Builder command = JobCommand.newBuilder().setRevision(known.getRevision());
        if (!hasSchedule(known)) {
            return command.setDefine(define(firstOfNewSchedule(known, now)));
        }
        if (JobRules.isUnreported(known.getLast())) {
            return command.setPass(JobPass.newBuilder().setWhy(JobPass.Why.BROKEN_OFF_REPORTED));
        }
        if (JobRules.isRepeatable(known, job.maxRepeats())
                && now - known.getLast().getEnded() <= job.latenessMillis()) {
            return command.setBegin(begin(JobBegin.Cause.REPEAT));
        }
        if (known.getRequested() != 0) {
            return command.setBegin(begin(JobBegin.Cause.REQUEST));
        }
        if (isAhead(known, now) && !hasFutureTimes(known, now)) {
            return command.setDefine(
                    define(Math.max(latestNext(known, now), Math.max(known.getSettled() + 1, known.getSince()))));
        }
        if (isAhead(known, now) && moment.hasRulesV3) {
            return command.setRewind(JobDefine.newBuilder().setNext(latestNext(known, now)));
        }
        if (isHeldUp(known, now) && moment.hasRulesV3) {
            return command.setRewind(JobDefine.newBuilder().setNext(known.getNext()));
        }
        if (moment.hasRulesV3 && awaitsRetry(known, now)) {
            return retryTime(known, now) > now ? null : command.setBegin(begin(JobBegin.Cause.RETRY));
        }
        if (repeatsUnknownRun(known, moment)) {
            return command.setDefine(define(known.getSince()));
        }
        if (known.getPaused() || known.getNext() > now) {
            return null;
        }
        return known.getNext() < known.getSince() ? beforeTheMemory(command, known, moment) : due(command, known, now);
    }

    /** When to decide again, if no command is due. */
    long wakeTime(StoredJob known, Moment moment) {
        if (known.getPaused()) {
            return NEVER;
        }
        if (moment.hasRulesV3 && awaitsRetry(known, moment.now)) {
            return retryTime(known, moment.now);
        }
        return known.getNext() > moment.now ? known.getNext() : known.getSince();
    }

    /** Whether the job may come to need version 3 of the rules. */
    boolean hasRetries() {
        return job.maxRetries() > 0;
    }

    /** Whether the job needs version 3 of the rules now. */
    boolean needsThirdRules(StoredJob known, long now) {
        return awaitsRetry(known, now) || isHeldUp(known, now) || (isAhead(known, now) && hasFutureTimes(known, now));
    }

    private boolean awaitsRetry(StoredJob known, long now) {
        return JobRules.isRetriable(known, job.maxRetries()) && now - retryTime(known, now) <= job.latenessMillis();
    }

    /** The time of the log may have been set back since the failure. */
    private long retryTime(StoredJob known, long now) {
        long ended = known.getLast().getEnded();
        return ended > now + AHEAD_MILLIS ? now : ended + job.retryMillis();
    }

    /** Whether a calendar waits because firings were settled while the time of the log was ahead. They are never repeated. */
    boolean standsStill(StoredJob known, long now) {
        return interval == null && hasSchedule(known) && known.getSettled() > now + AHEAD_MILLIS;
    }

    /**
     * Whether the next firing is later than the schedule allows, and may be moved: a clock was ahead, or the initial delay was longer.
     * A calendar of which a firing was settled stays as it is.
     */
    private boolean isAhead(StoredJob known, long now) {
        if (interval == null) {
            return known.getSettled() == 0 && known.getSince() > now + AHEAD_MILLIS;
        }
        // A job that has never fired here may have kept its next firing from a lost group.
        return known.getNext() - AHEAD_MILLIS > Math.max(latestNext(known, now), after(now));
    }

    /** Whether the coming firings would be passed over, because the job was resumed or its memory began while a clock was ahead. */
    private boolean isHeldUp(StoredJob known, long now) {
        return known.getNext() > now
                && hasFutureTimes(known, now)
                && (interval != null || Math.max(known.getSettled(), known.getSince()) <= now);
    }

    private static boolean hasFutureTimes(StoredJob known, long now) {
        return Math.max(known.getSettled(), Math.max(known.getSince(), known.getResumed())) > now + AHEAD_MILLIS;
    }

    private long latestNext(StoredJob known, long now) {
        return interval != null && known.getSettled() == 0
                ? now + interval.initialDelay().toMillis()
                : after(now);
    }

    /** The run was open when its group was lost. A run that stood in for another is not repeated, or a fatal job would never end. */
    private boolean repeatsUnknownRun(StoredJob known, Moment moment) {
        StoredRun run = known.getLast();
        return run.getOutcome() == RunOutcome.RUN_UNKNOWN
                && moment.untouchedSince.isPresent()
                && !run.getManual()
                && run.getAttempt() - run.getRetries() <= job.maxRepeats()
                && moment.now - run.getBegan() <= job.latenessMillis()
                && known.getSettled() < known.getSince()
                && known.getSince() < known.getNext()
                && !stoodIn(run);
    }

    /** The group has no field for this. Such a run is claimed for a time that its schedule does not have. */
    private boolean stoodIn(StoredRun run) {
        return interval == null
                ? after(run.getScheduled() - 1) != run.getScheduled()
                : run.getScheduled() == run.getFirst() + 1;
    }

    /**
     * The group lets nobody claim a firing from before its memory. So one that may run is postponed to the time at which the memory
     * begins, and {@link #asScheduled} finds its own time again.
     */
    private JobCommand.@Nullable Builder beforeTheMemory(JobCommand.Builder command, StoredJob known, Moment moment) {
        long first = known.getNext();
        long since = known.getSince();
        long safeFrom =
                job.maxRepeats() > 0 && moment.untouchedSince.isPresent() ? 0 : moment.untouchedSince.orElse(NEVER);
        long runsFrom = Math.max(safeFrom, Math.max(moment.now - job.latenessMillis(), known.getResumed() + 1));
        if (first < runsFrom && moment.untouchedSince.orElse(NEVER) < 0) {
            return due(command, known, moment.now); // no group has run it, so it is skipped or missed
        }
        if (first < runsFrom) {
            return command.setPass(pass(
                    JobPass.Why.UNKNOWN, span(first, Math.min(moment.now, Math.min(since, runsFrom) - 1))));
        }
        if (moment.now < since) {
            return null;
        }
        Span all = span(first, delayMillis() == 0 ? since - 1 : first);
        boolean hasSuccessor = delayMillis() == 0 && all.next <= moment.now;
        return command.setPass(pass(JobPass.Why.MERGED, hasSuccessor ? all : new Span(all.count - 1, all.last, since)));
    }

    /** The run with the time of the calendar for which it stands. */
    StoredRun asScheduled(StoredRun run, StoredJob known) {
        long since = known.getSince();
        if (interval != null || run.getManual() || run.getScheduled() != since || after(0) > since) {
            return run;
        }
        long low = 0; // a firing lies between low and since, and none between high and since
        for (long high = since; high - low > 1; ) {
            long middle = (low + high) / 2;
            if (after(middle) <= since) {
                low = middle;
            } else {
                high = middle;
            }
        }
        return run.toBuilder().setFirst(after(low)).setScheduled(after(low)).build();
    }

    private JobCommand.Builder due(JobCommand.Builder command, StoredJob known, long now) {
        long first = known.getNext();
        if (first <= known.getResumed()) {
            return command.setPass(pass(JobPass.Why.SKIPPED, span(first, Math.min(now, known.getResumed()))));
        }
        if (now - first > job.latenessMillis()) {
            return command.setPass(pass(JobPass.Why.MISSED, span(first, now - job.latenessMillis() - 1)));
        }
        Span all = span(first, delayMillis() == 0 ? now : first); // a fixed delay has one firing at a time
        if (delayMillis() == 0 && all.next <= now) {
            return command.setPass(pass(JobPass.Why.MERGED, all));
        }
        boolean standsIn = interval != null
                && all.last == known.getSince()
                && all.last + 1 < all.next
                && known.getLast().getOutcome() == RunOutcome.RUN_UNKNOWN;
        return command.setBegin(begin(JobBegin.Cause.SCHEDULE)
                .setScheduled(standsIn ? all.last + 1 : all.last)
                .setMerged(all.count - 1)
                .setNext(all.next));
    }

    private boolean hasSchedule(StoredJob known) {
        return known.getSchedule().equals(job.schedule().description());
    }

    /** A calendar applies from now, or from the old firing that is due. So it makes up for nothing that was not due under the old one. */
    private long firstOfNewSchedule(StoredJob known, long now) {
        if (interval == null) {
            return after(Math.max(known.getSettled(), Math.min(now, known.getNext() - 1)));
        }
        if (known.getSettled() == 0) {
            return Math.min(known.getNext(), now + interval.initialDelay().toMillis());
        }
        return after(interval.fromEnd() ? Math.max(known.getSettled(), known.getEnded()) : known.getSettled());
    }

    private JobDefine.Builder define(long next) {
        return JobDefine.newBuilder().setSchedule(job.schedule().description()).setNext(next);
    }

    private JobBegin.Builder begin(JobBegin.Cause cause) {
        return JobBegin.newBuilder().setCause(cause).setDelayMillis(delayMillis());
    }

    private long delayMillis() {
        return interval != null && interval.fromEnd() ? interval.length().toMillis() : 0;
    }

    private static JobPass.Builder pass(JobPass.Why why, Span span) {
        return JobPass.newBuilder()
                .setWhy(why)
                .setCount(span.count)
                .setLast(span.last)
                .setNext(span.next);
    }

    /** From the firing {@code first} to {@code until}, which is not earlier. */
    private Span span(long first, long until) {
        if (interval != null) {
            long length = interval.length().toMillis();
            long further = (until - first) / length;
            return new Span(further + 1, first + further * length, first + (further + 1) * length);
        }
        Span span = new Span(1, first, after(first));
        while (span.next <= until && span.count < MAX_COUNTED) {
            span = new Span(span.count + 1, span.next, after(span.next));
        }
        return span;
    }

    private long after(long time) {
        Instant from = Instant.ofEpochMilli(time);
        Instant next = job.schedule().next(from);
        if (next == null || next.getEpochSecond() >= NEVER / 1_000) {
            return NEVER;
        }
        if (next.toEpochMilli() <= time) {
            throw new IllegalStateException("the schedule of the job '" + job.id()
                    + "' must answer a time at least 1 ms after " + from + ", and answered " + next);
        }
        return next.toEpochMilli();
    }
}
