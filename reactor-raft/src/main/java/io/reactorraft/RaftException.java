package io.reactorraft;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The failure of a request. Each kind tells the caller what to do next.
 *
 * <p>{@link NotLeader}, {@link Overloaded}, {@link Rejected} and {@link Stopped} mean that nothing was appended and
 * nothing will be. Only {@link OutcomeUnknown} means that a proposal may still be applied.
 */
public abstract sealed class RaftException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private RaftException(String message, @Nullable Throwable cause) {
        super(message, cause, true, false); // tells the caller what to do, not where we are: no stack trace
    }

    /**
     * Whether nothing was appended, and the same request may succeed later. Then it is safe to retry it, with a
     * backoff.
     */
    public static boolean retryable(Throwable error) {
        return error instanceof NotLeader || error instanceof Overloaded;
    }

    /** Not appended: this node does not lead, or no leader is known. Ask the {@link #leader}, or try again. */
    public static final class NotLeader extends RaftException {
        private static final long serialVersionUID = 1;
        private final transient @Nullable Member leader;

        public NotLeader(String message, @Nullable Member leader) {
            super(message, null);
            this.leader = leader;
        }

        /** The leader; null if none is known. */
        public @Nullable Member leader() {
            return leader;
        }
    }

    /** Not appended: a queue or the disk is full, or a handover of the leadership takes too long. Try again later. */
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

        /** The leader's disk is full: another member leads soon, or somebody makes room. */
        public static Overloaded diskFull(String message, Duration retryAfter) {
            return new Overloaded(message, retryAfter, true);
        }

        /** Whether the leader's disk is full, which lasts longer than a full queue. */
        public boolean isDiskFull() {
            return diskFull;
        }

        /** A hint when to try again. */
        public Duration retryAfter() {
            return retryAfter;
        }
    }

    /** Appended, but leadership was lost or time was over before it was applied. It may still be applied, or never. */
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

        /** Nobody can tell any more whether it was done, because others have asked for something else since. */
        public static OutcomeUnknown overtaken(String message) {
            return new OutcomeUnknown(message, null, true);
        }

        /** Whether the same request would only undo what others have done since. */
        public boolean isOvertaken() {
            return overtaken;
        }
    }

    /** Refused because of what it asks for: change the request. */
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

        /** Refused before it reached the log. So this says nothing of an earlier try of the same command. */
        public static Rejected notAppended(String message) {
            return new Rejected(message, false, true, null);
        }

        /** Whether the request was refused before it reached the log. */
        public boolean isNotAppended() {
            return notAppended;
        }

        /** The function of a {@code PureMachine} has a bug, which this command has met. */
        public static Rejected failure(String what, boolean notAppended) {
            return new Rejected(FAILURE + what, false, notAppended, null);
        }

        /**
         * Whether no rule has refused the command, but the function of a {@code PureMachine} has failed on it. The message tells, since
         * sessions and other members pass only the message on.
         */
        public boolean isFailure() {
            return String.valueOf(getMessage()).startsWith(FAILURE);
        }

        /** A change of the members is refused. */
        public static Rejected membership(MembershipRefusal refusal, String message) {
            return new Rejected(message, false, false, refusal);
        }

        /** Why a change of the members was refused; null if it was another request. */
        public @Nullable MembershipRefusal membership() {
            return refusal;
        }

        /** A command was not applied because its session is over. */
        public static Rejected expired(String message) {
            return new Rejected(message, true, false, null);
        }

        /** Whether the command was not applied because its session is over. Another session may propose it. */
        public boolean sessionExpired() {
            return sessionExpired;
        }
    }

    /** The node was never started, was stopped or removed, or has failed, or its state machine has halted; see the cause. */
    public static final class Stopped extends RaftException {
        private static final long serialVersionUID = 1;

        public Stopped(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }
}
