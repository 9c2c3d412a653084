package io.reactorraft;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Signals that a request failed. The subclass tells the caller what to do next.
 *
 * <p>{@link NotLeader}, {@link Overloaded}, {@link Rejected} and {@link Stopped} mean that the proposal did not take
 * effect and never will. Only {@link OutcomeUnknown} means that a proposal may still be applied.
 */
public abstract sealed class RaftException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private RaftException(String message, @Nullable Throwable cause) {
        super(message, cause, true, false); // no stack trace, because these are expected outcomes
    }

    /** Returns whether it is safe to retry with a backoff: nothing was appended, and the request may succeed later. */
    public static boolean retryable(Throwable error) {
        return error instanceof NotLeader || error instanceof Overloaded;
    }

    /** Nothing was appended: this node is not the leader, or no leader is known. Retry, or ask the {@link #leader}. */
    public static final class NotLeader extends RaftException {
        private static final long serialVersionUID = 1;
        private final transient @Nullable Member leader;

        public NotLeader(String message, @Nullable Member leader) {
            super(message, null);
            this.leader = leader;
        }

        /** Returns the leader, or null if no leader is known. */
        public @Nullable Member leader() {
            return leader;
        }
    }

    /** Nothing was appended: a queue or the disk is full, or a leadership handover is taking too long. Retry later. */
    public static final class Overloaded extends RaftException {
        private static final long serialVersionUID = 1;
        private final Duration retryAfter;
        private final boolean diskFull;

        public Overloaded(String message, Duration retryAfter) {
            this(message, retryAfter, false);
        }

        private Overloaded(String message, Duration retryAfter, boolean diskFull) {
            super(message, null);
            this.retryAfter = retryAfter;
            this.diskFull = diskFull;
        }

        /** Reports that the leader's disk is full. A retry can succeed once the leader changes or space is freed. */
        public static Overloaded diskFull(String message, Duration retryAfter) {
            return new Overloaded(message, retryAfter, true);
        }

        /** Returns whether the cause is a full disk on the leader, which usually lasts longer than a full queue. */
        public boolean isDiskFull() {
            return diskFull;
        }

        /** Returns the suggested delay before a retry. */
        public Duration retryAfter() {
            return retryAfter;
        }
    }

    /**
     * The command may or may not be applied. It was appended, but then leadership was lost or the request timed out.
     */
    public static final class OutcomeUnknown extends RaftException {
        private static final long serialVersionUID = 1;
        private final boolean overtaken;

        public OutcomeUnknown(String message) {
            this(message, null);
        }

        public OutcomeUnknown(String message, @Nullable Throwable cause) {
            this(message, cause, false);
        }

        private OutcomeUnknown(String message, @Nullable Throwable cause, boolean overtaken) {
            super(message, cause);
            this.overtaken = overtaken;
        }

        /**
         * Reports that the outcome can no longer be determined, because a later request has superseded this request.
         */
        public static OutcomeUnknown overtaken(String message) {
            return new OutcomeUnknown(message, null, true);
        }

        /** Returns whether a later request has superseded this request, so that a retry would undo the later change. */
        public boolean isOvertaken() {
            return overtaken;
        }
    }

    /** The request was rejected because of its content. Change the request before sending it again. */
    public static final class Rejected extends RaftException {
        private static final long serialVersionUID = 1;
        private static final String FAILURE = "the state machine failed on this command: ";
        private final boolean sessionExpired;
        private final boolean notAppended;
        private final @Nullable MembershipRefusal refusal;

        public Rejected(String message) {
            this(message, false, false, null);
        }

        private Rejected(
                String message, boolean sessionExpired, boolean notAppended, @Nullable MembershipRefusal refusal) {
            super(message, null);
            this.sessionExpired = sessionExpired;
            this.notAppended = notAppended;
            this.refusal = refusal;
        }

        /** Reports a rejection before the command reached the log. An earlier attempt may still have been applied. */
        public static Rejected notAppended(String message) {
            return new Rejected(message, false, true, null);
        }

        /** Returns whether the request was rejected before it reached the log. */
        public boolean isNotAppended() {
            return notAppended;
        }

        /** Reports that the command triggered a bug in the function of a {@code PureMachine}. */
        public static Rejected failure(String what, boolean notAppended) {
            return new Rejected(FAILURE + what, false, notAppended, null);
        }

        /**
         * Returns whether the function of a {@code PureMachine} failed on the command instead of rejecting it
         * deliberately. This is derived from the message, because sessions and other members pass on only the message.
         */
        public boolean isFailure() {
            return String.valueOf(getMessage()).startsWith(FAILURE);
        }

        /** Reports a rejected membership change. */
        public static Rejected membership(MembershipRefusal refusal, String message) {
            return new Rejected(message, false, false, refusal);
        }

        /** Returns why a membership change was rejected, or null if the request was not a membership change. */
        public @Nullable MembershipRefusal membership() {
            return refusal;
        }

        /** Reports that a command was not applied because its session has expired. */
        public static Rejected expired(String message) {
            return new Rejected(message, true, false, null);
        }

        /** Returns whether the command was not applied because its session expired. You can retry in a new session. */
        public boolean sessionExpired() {
            return sessionExpired;
        }
    }

    /**
     * The node was never started, was stopped or removed, or has failed, or its state machine has stopped applying entries. See the cause.
     */
    public static final class Stopped extends RaftException {
        private static final long serialVersionUID = 1;

        public Stopped(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }
}
