package io.reactorraft.internal.leadership;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.Fitness;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.Standing;
import org.jspecify.annotations.Nullable;

/**
 * One member's latest report of its fitness to lead. It is changed in place, so that a heartbeat allocates nothing.
 * Thread-safe.
 */
final class SuccessorReport {
    private final long timeoutNanos;
    private int priority;
    private ByteString runId = ByteString.EMPTY;
    private long answers;
    private long term; // of the latest answer; 0: there was none
    private long answeredNanos;
    private long committedIndex;
    private long appliedIndex;
    private Fitness fitness = Fitness.FIT;
    private boolean isGone;
    private boolean wasFit;
    private long fitSinceNanos;

    SuccessorReport(long timeoutNanos) {
        this.timeoutNanos = timeoutNanos;
    }

    /** A member omits its applied index if it has applied all that it knows to be committed. */
    synchronized void answered(Message answer, long caughtUpIndex, long nowNanos) {
        if (!wasFit || answer.getTerm() != term || isSilent(nowNanos)) {
            fitSinceNanos = nowNanos;
        }
        answers++;
        term = answer.getTerm();
        answeredNanos = nowNanos;
        committedIndex = answer.getKnownCommit();
        appliedIndex = answer.hasAppliedIndex() ? answer.getAppliedIndex() : committedIndex;
        fitness = answer.getFitness();
        isGone = false;
        wasFit = obstacle(caughtUpIndex) == null;
    }

    synchronized void answeredAgain(long keptUpTo, long nowNanos) {
        committedIndex = Math.max(committedIndex, keptUpTo);
        appliedIndex = Math.max(appliedIndex, keptUpTo);
        answeredNanos = nowNanos;
    }

    /** A restart may fit between two heartbeats. */
    synchronized void told(Standing standing, long nowNanos) {
        priority = standing.getLeaderPriority();
        if (!standing.getRunId().equals(runId)) {
            runId = standing.getRunId();
            fitSinceNanos = nowNanos;
        }
    }

    synchronized void gone() {
        isGone = true;
    }

    synchronized boolean isGone() {
        return isGone;
    }

    synchronized int priority() {
        return priority;
    }

    synchronized long term() {
        return term;
    }

    synchronized long answers() {
        return answers;
    }

    synchronized boolean isSilent(long nowNanos) {
        return isGone || answers == 0 || nowNanos - answeredNanos > timeoutNanos;
    }

    synchronized long unapplied() {
        return Math.max(0, committedIndex - appliedIndex);
    }

    synchronized boolean hasApplied(long index) {
        return appliedIndex >= index;
    }

    synchronized boolean isBehind(long caughtUpIndex) {
        return fitness == Fitness.RESTORES || !hasApplied(caughtUpIndex);
    }

    synchronized @Nullable SuccessorObstacle obstacle(long caughtUpIndex) {
        SuccessorObstacle told = SuccessorObstacle.of(fitness);
        return told == null && isBehind(caughtUpIndex) ? SuccessorObstacle.BEHIND : told;
    }

    synchronized long fitForNanos(long nowNanos) {
        return wasFit && !isSilent(nowNanos) ? answeredNanos - fitSinceNanos : 0;
    }
}
