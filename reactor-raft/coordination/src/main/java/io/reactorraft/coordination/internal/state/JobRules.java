package io.reactorraft.coordination.internal.state;

import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.proto.JobBegin;
import io.reactorraft.coordination.proto.JobCommandOrBuilder;
import io.reactorraft.coordination.proto.JobCounts;
import io.reactorraft.coordination.proto.JobFinish;
import io.reactorraft.coordination.proto.JobPass;
import io.reactorraft.coordination.proto.RunOutcome;
import io.reactorraft.coordination.proto.StoredJob;
import io.reactorraft.coordination.proto.StoredRun;

/**
 * The state transitions of one job, which depend only on the log. A method that returns false has changed nothing.
 *
 * <p>The state does not know schedules. It keeps {@code settled < next}, and settles only firings from {@code next} up to the log's time.
 * So no firing is claimed twice, and none early.
 */
public final class JobRules {
    /** The time of a firing that does not come. */
    public static final long NEVER = Long.MAX_VALUE;

    private JobRules() {}

    public static boolean needsThirdRules(JobCommandOrBuilder command) {
        return command.hasRewind() || command.hasForget() || command.getBegin().getCause() == JobBegin.Cause.RETRY;
    }

    static boolean pass(StoredJob.Builder job, JobPass pass, long now) {
        if (pass.getWhy() == JobPass.Why.BROKEN_OFF_REPORTED) {
            if (!isUnreported(job.getLast())) {
                return false;
            }
            job.getLastBuilder().setReported(true);
            return true;
        }
        if (pass.getWhy() == JobPass.Why.UNRECOGNIZED || !settle(job, pass.getLast(), pass.getNext(), now)) {
            return false;
        }
        JobCounts.Builder counts = job.getCountsBuilder();
        switch (pass.getWhy()) {
            case MERGED -> counts.setMerged(counts.getMerged() + pass.getCount());
            case MISSED -> counts.setMissed(counts.getMissed() + pass.getCount());
            case SKIPPED -> counts.setSkipped(counts.getSkipped() + pass.getCount());
            default -> counts.setUnknown(counts.getUnknown() + pass.getCount());
        }
        return true;
    }

    public static boolean isUnreported(StoredRun run) {
        return run.getOutcome() == RunOutcome.RUN_BROKEN_OFF && !run.getReported();
    }

    private static boolean settle(StoredJob.Builder job, long last, long next, long now) {
        if (last < job.getNext() || last > now || next <= last) {
            return false;
        }
        job.setSettled(last).setNext(next);
        return true;
    }

    static boolean begin(StoredJob.Builder job, JobBegin begin, String instance, long now) {
        StoredRun.Builder run = StoredRun.newBuilder().setAttempt(1);
        boolean claimed = switch (begin.getCause()) {
            case SCHEDULE -> claimFiring(job, begin, run, now);
            case REPEAT -> claimRepeat(job, run);
            case RETRY -> claimRetry(job, run);
            case REQUEST -> claimRequest(job, run);
            case UNRECOGNIZED -> false;
        };
        if (!claimed) {
            return false;
        }
        if (begin.getDelayMillis() > 0 && !run.getManual()) {
            run.setDelayMillis(begin.getDelayMillis());
            job.setNext(NEVER); // until the run has ended
        }
        job.setOpen(run.setFence(begin.getFence()).setInstance(instance).setBegan(now));
        return true;
    }

    private static boolean claimFiring(StoredJob.Builder job, JobBegin begin, StoredRun.Builder run, long now) {
        long first = job.getNext();
        if (job.getPaused() || first < job.getSince() || !settle(job, begin.getScheduled(), begin.getNext(), now)) {
            return false;
        }
        job.getCountsBuilder().setMerged(job.getCounts().getMerged() + begin.getMerged());
        run.setFirst(first).setScheduled(begin.getScheduled());
        return true;
    }

    private static boolean claimRepeat(StoredJob.Builder job, StoredRun.Builder run) {
        followUp(job.getLast(), run);
        return isRepeatable(job.build(), Job.MAX_REPEATS);
    }

    private static boolean claimRetry(StoredJob.Builder job, StoredRun.Builder run) {
        followUp(job.getLast(), run);
        run.setRetries(run.getRetries() + 1);
        return isRetriable(job.build(), Job.MAX_RETRIES);
    }

    private static void followUp(StoredRun last, StoredRun.Builder run) {
        run.setFirst(last.getFirst())
                .setScheduled(last.getScheduled())
                .setManual(last.getManual())
                .setAttempt(last.getAttempt() + 1)
                .setRetries(last.getRetries());
    }

    /** A pause ends the retries. So does a new beginning, before which they may have taken place. */
    public static boolean isRetriable(StoredJob job, int retries) {
        StoredRun last = job.getLast();
        return !job.getPaused()
                && last.getOutcome() == RunOutcome.RUN_FAILED
                && last.getRetries() < retries
                && last.getEnded() >= Math.max(job.getSince(), job.getResumed());
    }

    /** A run from before the memory began anew may have been repeated already. */
    public static boolean isRepeatable(StoredJob job, int repeats) {
        StoredRun last = job.getLast();
        return !job.getPaused()
                && last.getOutcome() == RunOutcome.RUN_BROKEN_OFF
                && last.getAttempt() - last.getRetries() <= repeats
                && last.getEnded() >= job.getSince();
    }

    private static boolean claimRequest(StoredJob.Builder job, StoredRun.Builder run) {
        long requested = job.getRequested();
        run.setFirst(requested).setScheduled(requested).setManual(true);
        job.clearRequested();
        return requested != 0;
    }

    /** Ends the open run. */
    static void close(StoredJob.Builder job, RunOutcome outcome, String error, long now) {
        StoredRun run = job.getOpen();
        job.clearOpen()
                .setLast(run.toBuilder().setEnded(now).setOutcome(outcome).setError(error));
        if (!run.getManual()) {
            job.setEnded(now);
        }
        if (run.getDelayMillis() > 0) {
            job.setNext(afterDelay(job, now));
        }
        count(job, outcome, 1);
    }

    /** The next firing of a fixed delay, if the last run ended at this time. */
    private static long afterDelay(StoredJob.Builder job, long ended) {
        long from = Math.max(ended, job.getSettled());
        return from + Math.min(job.getLast().getDelayMillis(), NEVER - from);
    }

    private static void count(StoredJob.Builder job, RunOutcome outcome, int runs) {
        JobCounts.Builder counts = job.getCountsBuilder();
        switch (outcome) {
            case RUN_SUCCEEDED -> counts.setSucceeded(counts.getSucceeded() + runs);
            case RUN_FAILED -> counts.setFailed(counts.getFailed() + runs);
            case RUN_BROKEN_OFF -> counts.setBrokenOff(counts.getBrokenOff() + runs);
            default -> counts.setUnknown(counts.getUnknown() + runs);
        }
    }

    /** Whether the group has closed the run without this outcome, and no later run was claimed. */
    public static boolean takesLateOutcome(StoredJob job, JobFinish finish) {
        return job.hasLast()
                && !job.hasOpen()
                && job.getLast().getFence() == finish.getFence()
                && !isOutcomeOfWork(job.getLast().getOutcome())
                && isOutcomeOfWork(finish.getOutcome());
    }

    private static boolean isOutcomeOfWork(RunOutcome outcome) {
        return outcome == RunOutcome.RUN_SUCCEEDED || outcome == RunOutcome.RUN_FAILED;
    }

    /**
     * Gives the last run the outcome of its work. The run ends now, so a retry and a fixed delay count from now. But a run from before the
     * memory began anew keeps its time, because its retries may have taken place.
     */
    static void closeLate(StoredJob.Builder job, JobFinish finish, long now) {
        StoredRun closed = job.getLast();
        boolean isRemembered = closed.getOutcome() == RunOutcome.RUN_BROKEN_OFF && closed.getEnded() >= job.getSince();
        long ended = isRemembered ? now : closed.getEnded();
        if (closed.getDelayMillis() > 0 && job.getNext() == afterDelay(job, closed.getEnded())) {
            job.setNext(afterDelay(job, ended)); // otherwise the job has got another schedule meanwhile
        }
        if (!closed.getManual()) {
            job.setEnded(ended);
        }
        job.setLast(closed.toBuilder()
                .setEnded(ended)
                .setOutcome(finish.getOutcome())
                .setError(finish.getError())
                .clearReported());
        count(job, closed.getOutcome(), -1);
        count(job, finish.getOutcome(), 1);
    }

    static void pause(StoredJob.Builder job, boolean paused, long now) {
        if (job.getPaused() && !paused) {
            job.setResumed(now);
        }
        job.setPaused(paused);
    }

    /** For a fixed delay or rate, whose firings stand for no time of the calendar, and for a job that has never fired. */
    static boolean rewind(StoredJob.Builder job, long next, long now) {
        long limit = Math.min(now, next - 1);
        job.setSettled(Math.min(job.getSettled(), limit))
                .setSince(Math.min(job.getSince(), limit))
                .setResumed(Math.min(job.getResumed(), limit))
                .setEnded(Math.min(job.getEnded(), now))
                .setNext(next);
        return next > 1;
    }

    /** Forgets the times of a job. Without a schedule, its owner defines the job anew. */
    static void restartAt(StoredJob.Builder job, long now) {
        job.clearSchedule()
                .setSince(now)
                .setSettled(now)
                .setNext(now + 1)
                .setEnded(now)
                .clearResumed()
                .clearRequested()
                .clearLast();
    }
}
