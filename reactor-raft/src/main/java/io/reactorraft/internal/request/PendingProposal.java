package io.reactorraft.internal.request;

import io.reactorraft.Applied;
import io.reactorraft.RaftException;
import io.reactorraft.proto.Payload;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.MonoSink;

/**
 * A proposal from its arrival to its one outcome. Usually it is one entry. A piece of a stream is several, which are appended
 * one after the other or not at all.
 *
 * <pre>
 *   WAITING ──▶ APPENDED ──▶ DONE        withdraw() ends WAITING alone: after that the entry is on its way
 *      └──────── DONE
 * </pre>
 *
 * <p><b>Threads.</b> The loop appends, the apply thread completes, a subscriber withdraws, the loop's clock fails: the
 * first to reach DONE decides, the others change nothing.
 */
public final class PendingProposal<R> {

    /** Signals that may wait before refusals are told on the caller's own thread. */
    public static final int MAX_QUEUED_REFUSALS = 100_000;

    private enum Phase {
        WAITING,
        APPENDED,
        DONE
    }

    /** Gets the outcome, on the thread that decided it, and must not block. */
    public interface Outcome<R> {
        /** Once for each entry, in order. The result of an entry of the runtime's own is null. */
        void applied(long term, long index, @Nullable R result);

        void failed(RaftException failure);

        /** The subscriber left before anything was appended. */
        default void withdrawn() {}

        /** An entry was applied after its time was over, which was told as its outcome. */
        default void appliedLate(long index) {}

        /** What a tracer wants to tell the leader of it. */
        default Map<String, String> carrier() {
            return Map.of();
        }
    }

    /** Gets the outcome on the signal thread. */
    public interface Subscriber<R> {
        void applied(long term, long index, @Nullable R result);

        void failed(Throwable failure);

        default void appliedLate(long index) {}

        static <R> Subscriber<R> of(MonoSink<Applied<R>> sink) {
            return new Subscriber<>() {
                @Override
                public void applied(long term, long index, @Nullable R result) {
                    sink.success(PendingProposal.<R>answer(term, index, result));
                }

                @Override
                public void failed(Throwable failure) {
                    sink.error(failure);
                }
            };
        }
    }

    /**
     * Whether the members can read the commands.
     *
     * @param round counts the changes of the members' codecs, each of which outdates a check
     * @param failure why some member cannot; empty if all can, and null while the check runs
     */
    public record Readability(long round, @Nullable String failure) {
        static final Readability UNCHECKED = new Readability(-1, null);
    }

    private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.WAITING);
    private final List<Payload> drafts;
    private final Outcome<R> outcome;
    private final boolean forwarded;
    private final long deadlineNanos;
    private volatile boolean subscriberLeft;
    private volatile String leaderStopped = "";
    private volatile int answerBytes;
    private long leaderlessSinceNanos;
    private boolean leaderless;
    private int left;
    private Readability readability = Readability.UNCHECKED;

    /**
     * A proposal that waits to be appended.
     *
     * @param drafts its entries, without what the leader stamps; at least one
     * @param forwarded whether another member handed it over, so that it is not handed on
     */
    public PendingProposal(List<Payload> drafts, long deadlineNanos, boolean forwarded, Outcome<R> outcome) {
        this.drafts = drafts;
        this.left = drafts.size();
        this.deadlineNanos = deadlineNanos;
        this.forwarded = forwarded;
        this.outcome = outcome;
    }

    public List<Payload> drafts() {
        return drafts;
    }

    /** The size of its commands. */
    public static long bytes(List<Payload> drafts) {
        long bytes = 0;
        for (Payload draft : drafts) {
            bytes += draft.getBody().size();
        }
        return bytes;
    }

    public Map<String, String> carrier() {
        return outcome.carrier();
    }

    public boolean forwarded() {
        return forwarded;
    }

    /** Nanoseconds until the time limit; negative: past it. */
    public long remainingNanos(long nowNanos) {
        return deadlineNanos - nowNanos;
    }

    public boolean isDone() {
        return phase.get() == Phase.DONE;
    }

    /** Marks it as appended. False if it was withdrawn, or has failed. */
    public boolean markAppended() {
        return phase.compareAndSet(Phase.WAITING, Phase.APPENDED);
    }

    /** It was certainly not appended, and may be tried again. */
    public void markNotAppended() {
        if (phase.compareAndSet(Phase.APPENDED, Phase.WAITING) && subscriberLeft) {
            withdraw();
        }
    }

    /** The leader takes nothing from anybody, and said why. */
    public void leaderStopped(String why) {
        leaderStopped = why;
    }

    /** Why the leader that was asked last takes nothing from anybody; empty: none said so. */
    public String leaderStopped() {
        return leaderStopped;
    }

    /** The leader, which is another member, has sent an answer of this size. */
    public void answeredWith(int bytes) {
        answerBytes = bytes;
    }

    /** The size of another member's answer; 0: there was none. */
    public int answerBytes() {
        return answerBytes;
    }

    /** The subscriber has left. A proposal that waits is withdrawn; one that was appended goes on unheard. */
    public void withdraw() {
        subscriberLeft = true;
        if (phase.compareAndSet(Phase.WAITING, Phase.DONE)) {
            outcome.withdrawn();
        }
    }

    /** The next of its entries was applied. The last one ends it. */
    public void applied(long term, long index, @Nullable R result) {
        boolean last = --left == 0;
        if (last ? phase.getAndSet(Phase.DONE) != Phase.DONE : !isDone()) {
            outcome.applied(term, index, result);
        } else {
            outcome.appliedLate(index);
        }
    }

    /** Whether its entry still matters once its time is over: it opens a session, which nobody would close. */
    public boolean mattersLate() {
        return drafts.get(0).getKind() == Payload.Kind.SESSION_OPEN;
    }

    /** Ends it with an error that says that it was, or may have been, appended. False if it had ended before. */
    public boolean fail(RaftException failure) {
        boolean decided = phase.getAndSet(Phase.DONE) != Phase.DONE;
        if (decided) {
            outcome.failed(failure);
        }
        return decided;
    }

    /** Ends it with an error that says that it was not appended. False if it was, or had ended before. */
    public boolean refuse(RaftException failure) {
        boolean decided = phase.compareAndSet(Phase.WAITING, Phase.DONE);
        if (decided) {
            outcome.failed(failure);
        }
        return decided;
    }

    /** Ends it if its time is over. */
    public void failIfLate(long nowNanos) {
        if (remainingNanos(nowNanos) <= 0) {
            fail(new RaftException.OutcomeUnknown("no outcome within the time limit; it may still be applied"));
        }
    }

    /** Loop only. */
    public Readability readability() {
        return readability;
    }

    public void readability(Readability found) {
        readability = found;
    }

    /** A living leader was known, so earlier times without a leader no longer count. Loop only. */
    public void hadLeader() {
        leaderless = false;
    }

    /** For how long no leader has taken it, since this proposal first asked. Loop only. */
    public long leaderlessForNanos(long nowNanos) {
        if (!leaderless) {
            leaderless = true;
            leaderlessSinceNanos = nowNanos;
        }
        return nowNanos - leaderlessSinceNanos;
    }

    /** The result is null if the state machine answered that. */
    @SuppressWarnings("NullAway")
    public static <R> Applied<R> answer(long term, long index, @Nullable R result) {
        return new Applied<>(term, index, result);
    }
}
