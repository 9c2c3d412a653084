package io.reactorraft.coordination;

import static io.reactorraft.coordination.JobRules.NEVER;

import io.reactorraft.coordination.proto.JobBegin;
import io.reactorraft.coordination.proto.JobCommand;
import io.reactorraft.coordination.proto.JobDefine;
import io.reactorraft.coordination.proto.JobPass;
import io.reactorraft.coordination.proto.StoredJob;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Decides from the schedule and the group's memory what an owner does next. Has no state. Times are milliseconds of the log's time. */
final class JobPlan {
    /** Firings that one step counts. A long gap takes several steps, so that no thread is busy for long. */
    static final int MAX_COUNTED = 1_000;

    private final Job job;
    private final @Nullable Interval interval;

    /** Firings that follow one another, and the first firing after them. */
    private record Span(long count, long last, long next) {}

    JobPlan(Job job) {
        this.job = job;
        this.interval = job.schedule() instanceof Interval fixed ? fixed : null;
    }

    /**
     * Makes a job that the group does not know.
     *
     * @param earlier what an earlier group knew, perhaps before its last claims; its firings since then are counted as unknown
     * @param ranWithoutMemory whether instances may just have run firings by their own clocks
     */
    JobCommand.Builder create(long now, @Nullable StoredJob earlier, boolean ranWithoutMemory) {
        long first =
                interval == null ? after(now) : now + interval.initialDelay().toMillis();
        if (earlier != null
                && hasSchedule(earlier)
                && earlier.getSeen() <= now + JobMemory.LONGEST_SETBACK.toMillis()) {
            first = earlier.getNext() == NEVER ? after(now) : earlier.getNext();
        }
        boolean mayHaveRunEarly = ranWithoutMemory || earlier != null;
        return JobCommand.newBuilder()
                .setDefine(define(first).setSince(mayHaveRunEarly ? now + JobMemory.CLOCK_ERROR_MILLIS : now));
    }

    /** The command that is due for a job without an open run; null: none before {@link #wakeTime}. A begin lacks its fence. */
    JobCommand.@Nullable Builder next(StoredJob known, long now) {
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
        return wakeTime(known) > now ? null : due(command, known, now);
    }

    static long wakeTime(StoredJob known) {
        return known.getPaused() ? NEVER : known.getNext();
    }

    private JobCommand.Builder due(JobCommand.Builder command, StoredJob known, long now) {
        long first = known.getNext();
        if (first < known.getSince()) {
            return command.setPass(pass(JobPass.Why.UNKNOWN, span(first, Math.min(now, known.getSince() - 1))));
        }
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
        return command.setBegin(begin(JobBegin.Cause.SCHEDULE)
                .setScheduled(all.last)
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
