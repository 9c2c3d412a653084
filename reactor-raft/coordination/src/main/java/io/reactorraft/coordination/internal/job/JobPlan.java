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

/**
 * Decides what the owner of a job does next: claim a run, settle firings without a run, correct the job's times, or
 * wait. The group's memory knows no schedules, so all rules about what is due, late or missed are here. Begin with
 * {@link #next}.
 *
 * <p>The class has no state and does no I/O. It decides from the schedule, the stored job and the time, so a new owner
 * goes on where the last owner stopped. {@link JobRunner} and {@link JobRun} send the commands. All times are
 * milliseconds of the log's time.
 */
final class JobPlan {
    /**
     * How many firings of a calendar one command settles. A long gap takes several commands, so that no thread is busy
     * for long.
     */
    static final int MAX_COUNTED = 1_000;

    /** A time that lies further ahead than this cannot be explained by the permitted difference between clocks. */
    private static final long AHEAD_MILLIS = 3 * JobMemory.CLOCK_ERROR_MILLIS;

    private final JobSpec job;

    /** The fixed rate or delay, or null if the schedule is a calendar. */
    private final JobSpec.@Nullable Pace interval;

    /** A number of consecutive firings, the time of the last of them, and the time of the firing after them. */
    private record Span(long count, long last, long next) {}

    JobPlan(JobSpec job) {
        this.job = job;
        this.interval = job.pace();
    }

    /**
     * The circumstances of one decision.
     *
     * @param now the time up to which firings are due: see {@link JobClock#dueMillis}
     * @param untouchedSince from when on no earlier group has run a firing: see {@link JobPast#untouchedSince}
     */
    record Moment(long now, boolean hasRulesV3, OptionalLong untouchedSince) {}

    /**
     * Returns the command that creates a job which the group does not know.
     *
     * @param from the time from which the firings count
     * @param since the time before which the group does not know whether firings have run
     * @param earlier the job as an earlier group knew it, perhaps without its last claims, or null
     */
    JobCommand.Builder create(long from, long since, @Nullable StoredJob earlier) {
        long first =
                interval == null ? after(from) : from + interval.initialDelay().toMillis();
        // The job keeps its next firing from the lost group, unless that group's clock was far ahead.
        if (earlier != null
                && hasSameSchedule(earlier)
                && earlier.getSeen() <= from + JobMemory.MAX_SETBACK.toMillis()) {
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

    /**
     * Returns a command that moves the first firing of a new calendar back to the first firing after the given time.
     * Returns null if that would add no firing, or if the job has already fired.
     */
    JobCommand.@Nullable Builder countFrom(StoredJob known, long from) {
        boolean isNew = interval == null && hasSameSchedule(known) && known.getSettled() == 0 && !known.hasOpen();
        return isNew && after(from) < Math.min(known.getNext(), known.getSince())
                ? JobCommand.newBuilder().setRevision(known.getRevision()).setDefine(define(after(from)))
                : null;
    }

    /**
     * Returns the next command for a job without an open run, or null if nothing is due before {@link #wakeTime}. The
     * first rule that applies wins, and the owner asks again after each command. A claim still lacks its fencing token,
     * which {@link JobRun} adds.
     */
    JobCommand.@Nullable Builder next(StoredJob known, Moment moment) {
        long now = moment.now;
        // The group refuses the command if the job has changed since the known revision.
        JobCommand.Builder command = JobCommand.newBuilder().setRevision(known.getRevision());
        // A changed schedule comes first, because the stored next firing belongs to the old schedule.
        if (!hasSameSchedule(known)) {
            return command.setDefine(define(firstOfNewSchedule(known, now)));
        }
        // The group keeps only the last run. So a broken-off run must be reported before another run replaces it.
        if (JobRules.isUnreported(known.getLast())) {
            return command.setPass(JobPass.newBuilder().setWhy(JobPass.Why.BROKEN_OFF_REPORTED));
        }
        // For the same reason, a repeat comes before any other run. Like a firing, a repeat must not be too late.
        if (JobRules.isRepeatable(known, job.maxRepeats())
                && now - known.getLast().getEnded() <= job.latenessMillis()) {
            return command.setBegin(begin(JobBegin.Cause.REPEAT));
        }
        // An operator's request is for a run at once, so it waits neither for a retry nor for the end of a pause.
        // The requested run replaces a failed last run, whose remaining retries are then dropped.
        if (known.getRequested() != 0) {
            return command.setBegin(begin(JobBegin.Cause.REQUEST));
        }
        // The next firing is later than the schedule allows, so the job would be idle for too long. If no other time is
        // wrong, a new definition corrects that without version 3 of the rules.
        if (isAhead(known, now) && !hasFutureTimes(known, now)) {
            return command.setDefine(
                    define(Math.max(latestNext(known, now), Math.max(known.getSettled() + 1, known.getSince()))));
        }
        // Here a fast clock has left other times in the future, too. Only a rewind can set these times back.
        if (isAhead(known, now) && moment.hasRulesV3) {
            return command.setRewind(JobDefine.newBuilder().setNext(latestNext(known, now)));
        }
        // The next firing is right, but another time in the future would have it skipped or reported as unknown.
        if (isHeldUp(known, now) && moment.hasRulesV3) {
            return command.setRewind(JobDefine.newBuilder().setNext(known.getNext()));
        }
        // Later firings wait for a retry, because their run would replace the failed run. Before version 3 the group
        // refuses retries, so the job goes on without them.
        if (moment.hasRulesV3 && awaitsRetry(known, now)) {
            return retryTime(known, now) > now ? null : command.setBegin(begin(JobBegin.Cause.RETRY));
        }
        // The group repeats only broken-off runs. A run whose outcome was lost with its group gets an extra firing
        // instead, at the earliest time that the group lets an owner claim.
        if (repeatsUnknownRun(known, moment)) {
            return command.setDefine(define(known.getSince()));
        }
        // A paused job settles nothing. The firings of the pause are counted as skipped when the job is resumed.
        if (known.getPaused() || known.getNext() > now) {
            return null;
        }
        // A firing is due. If it is older than the memory, a lost group may already have run it.
        return known.getNext() < known.getSince() ? beforeTheMemory(command, known, moment) : due(command, known, now);
    }

    /** Returns when to decide again, after {@link #next} has returned null. */
    long wakeTime(StoredJob known, Moment moment) {
        if (known.getPaused()) {
            return NEVER;
        }
        if (moment.hasRulesV3 && awaitsRetry(known, moment.now)) {
            return retryTime(known, moment.now);
        }
        return known.getNext() > moment.now ? known.getNext() : known.getSince();
    }

    /** Returns when the failed last run is to be retried, or 0 if it is not. */
    long plannedRetry(StoredJob known, Moment moment) {
        return moment.hasRulesV3 && awaitsRetry(known, moment.now) ? retryTime(known, moment.now) : 0;
    }

    /** Returns whether the job has retries, and so will need version 3 of the rules if a run fails. */
    boolean hasRetries() {
        return job.maxRetries() > 0;
    }

    /** Returns whether a retry or a rewind is pending. Both need version 3 of the rules. */
    boolean needsThirdRules(StoredJob known, long now) {
        return awaitsRetry(known, now) || isHeldUp(known, now) || (isAhead(known, now) && hasFutureTimes(known, now));
    }

    private boolean awaitsRetry(StoredJob known, long now) {
        return JobRules.isRetriable(known, job.maxRetries()) && now - retryTime(known, now) <= job.latenessMillis();
    }

    /** Returns when the retry is due. It is due at once if the log's time was set far back after the failure. */
    private long retryTime(StoredJob known, long now) {
        long ended = known.getLast().getEnded();
        return ended > now + AHEAD_MILLIS ? now : ended + job.retryMillis();
    }

    /**
     * Returns whether a calendar has to wait because future firings were settled while the log's time was ahead. These
     * firings never run a second time.
     */
    boolean standsStill(StoredJob known, long now) {
        return interval == null && hasSameSchedule(known) && known.getSettled() > now + AHEAD_MILLIS;
    }

    /**
     * Returns whether the next firing is later than the schedule allows, and may be brought forward. That happens after
     * a clock was ahead, or after the initial delay was shortened. A calendar with a settled firing is never brought
     * forward, since that firing could run twice.
     */
    private boolean isAhead(StoredJob known, long now) {
        if (interval == null) {
            return known.getSettled() == 0 && known.getSince() > now + AHEAD_MILLIS;
        }
        // A job that has never fired here may have kept its next firing from a lost group.
        return known.getNext() - AHEAD_MILLIS > Math.max(latestNext(known, now), after(now));
    }

    /**
     * Returns whether the coming firings would be settled without a run, because the job was resumed or its memory
     * began while a clock was ahead.
     */
    private boolean isHeldUp(StoredJob known, long now) {
        return known.getNext() > now
                && hasFutureTimes(known, now)
                && (interval != null || Math.max(known.getSettled(), known.getSince()) <= now);
    }

    private static boolean hasFutureTimes(StoredJob known, long now) {
        return Math.max(known.getSettled(), Math.max(known.getSince(), known.getResumed())) > now + AHEAD_MILLIS;
    }

    /** Returns the latest time that the schedule allows for the next firing. */
    private long latestNext(StoredJob known, long now) {
        return interval != null && known.getSettled() == 0
                ? now + interval.initialDelay().toMillis()
                : after(now);
    }

    /**
     * Returns whether the last run was open when its group was lost, and is to be repeated by a substitute run. That
     * never happens after an operator's restore. A substitute gets no substitute itself, or a job that kills its group
     * would run again for ever.
     */
    private boolean repeatsUnknownRun(StoredJob known, Moment moment) {
        StoredRun run = known.getLast();
        return run.getOutcome() == RunOutcome.RUN_UNKNOWN
                && moment.untouchedSince.isPresent()
                && !run.getManual()
                && run.getAttempt() - run.getRetries() <= job.maxRepeats()
                && moment.now - run.getBegan() <= job.latenessMillis()
                && known.getSettled() < known.getSince()
                && known.getSince() < known.getNext()
                && !isSubstitute(run);
    }

    /**
     * Returns whether this run is a substitute for a run of a lost group. No field stores that fact, so a substitute is
     * recognized by a scheduled time that is off the schedule.
     */
    private boolean isSubstitute(StoredRun run) {
        return interval == null
                ? after(run.getScheduled() - 1) != run.getScheduled()
                : run.getScheduled() == run.getFirst() + 1;
    }

    /**
     * Decides about a due firing from before the beginning of the memory. The firing may run if no earlier group can
     * have run it, or if the job accepts a second run by having repeats. After an operator's restore it never runs.
     *
     * <p>The group refuses every claim of such a firing. So a firing that may run is postponed to the beginning of the
     * memory, and {@link #asScheduled} finds its original time again.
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
            // The memory begins a few seconds in the future, and no firing can be claimed until then.
            return null;
        }
        // Merge the old firings into a later firing if that is due. Otherwise postpone the last old firing.
        Span all = span(first, delayMillis() == 0 ? since - 1 : first);
        boolean hasSuccessor = delayMillis() == 0 && all.next <= moment.now;
        return command.setPass(pass(JobPass.Why.MERGED, hasSuccessor ? all : new Span(all.count - 1, all.last, since)));
    }

    /**
     * Returns the run with the scheduled time that the application expects. If a firing of a calendar was postponed to
     * the beginning of the memory, no field stores its original time, which is the last firing up to that beginning. A
     * schedule can only step forwards, so a binary search finds that firing.
     */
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

    /**
     * Returns the command for the firings that are due: first the passes for those that must not run, then the claim.
     */
    private JobCommand.Builder due(JobCommand.Builder command, StoredJob known, long now) {
        long first = known.getNext();
        // The operator has paused the job so that these firings do not run, and so they are not made up.
        if (first <= known.getResumed()) {
            return command.setPass(pass(JobPass.Why.SKIPPED, span(first, Math.min(now, known.getResumed()))));
        }
        // The limit on lateness keeps, for instance, a night's work from running during the day.
        if (now - first > job.latenessMillis()) {
            return command.setPass(pass(JobPass.Why.MISSED, span(first, now - job.latenessMillis() - 1)));
        }
        Span all = span(first, delayMillis() == 0 ? now : first); // a fixed delay has one firing at a time
        // More firings are due than one command counts. Settle these, so that the run gets the latest time.
        if (delayMillis() == 0 && all.next <= now) {
            return command.setPass(pass(JobPass.Why.MERGED, all));
        }
        // The extra millisecond marks a substitute for a run of a lost group: see isSubstitute.
        boolean substitutes = interval != null
                && all.last == known.getSince()
                && all.last + 1 < all.next
                && known.getLast().getOutcome() == RunOutcome.RUN_UNKNOWN;
        return command.setBegin(begin(JobBegin.Cause.SCHEDULE)
                .setScheduled(substitutes ? all.last + 1 : all.last)
                .setMerged(all.count - 1)
                .setNext(all.next));
    }

    private boolean hasSameSchedule(StoredJob known) {
        return known.getSchedule().equals(job.schedule().description());
    }

    /**
     * Returns the first firing after a change of the schedule. A calendar applies from now, or from the old firing that
     * is due, so it makes up nothing that was not due under the old schedule. An interval counts from the last run.
     */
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

    /** Returns the length of a fixed delay, or 0 for any other schedule. */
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

    /** Counts the firings from the firing {@code first} up to the time {@code until}, which must not be earlier. */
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

    /**
     * Returns the first firing after this time, or {@code NEVER}. Calls the application's schedule, which may throw.
     */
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
