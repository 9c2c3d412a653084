package io.reactorraft.coordination.internal.commit;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.replica.TableLog;
import io.reactorraft.coordination.proto.TurnRequest;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.MonoSink;

/** A function that waits for its commit, and its caller. Only the owner of the {@link Committer} changes the fields that are not private. */
final class Call<R> {

    private final long id;
    private final Function<Attempt, ? extends @Nullable R> function;
    private final Quota.Reserve reserve;
    private final MonoSink<R> sink;
    private final long beganNanos;
    private volatile boolean isOver;

    /** Rounds with a higher number run on rows that include all that was acknowledged before this call began. */
    long currentAfterRound = Long.MAX_VALUE;

    /** How often another transaction has changed what the function had read. */
    int losses;

    /** How long the latest of those runs took. */
    long runNanos;

    /** Set while the group has no leader, for the error at the deadline. */
    RaftException.@Nullable NotLeader leaderless;

    Call(
            long id,
            Function<Attempt, ? extends @Nullable R> function,
            Quota.Reserve reserve,
            MonoSink<R> sink,
            long beganNanos) {
        this.id = id;
        this.function = function;
        this.reserve = reserve;
        this.sink = sink;
        this.beganNanos = beganNanos;
        sink.onCancel(() -> isOver = true);
    }

    long id() {
        return id;
    }

    /** Whether the caller has left, or has an error already. */
    boolean isOver() {
        return isOver;
    }

    /** A late call begins no further run. */
    boolean isLate(long nowNanos) {
        return nowNanos - beganNanos >= TableLog.TIMEOUT.toNanos();
    }

    Outcome<R> run(Batch batch, Attempt attempt, LongSupplier clock) {
        batch.advanceTo(beganNanos);
        long startNanos = clock.getAsLong();
        R result = null;
        Throwable thrown = null;
        try {
            result = function.apply(attempt);
            attempt.useReserve(reserve.bytes(batch.quotaBytes()));
        } catch (Throwable failure) { // even an error belongs to this caller alone
            attempt.discardWrites();
            thrown = failure;
        }
        long endNanos = clock.getAsLong();
        if (losses > 0) {
            // A call that would be late for its next run does not come again, so nobody should wait long for it.
            long runNanos = endNanos - startNanos;
            boolean isLast = isLate(endNanos + Turns.maxSettlingNanos(runNanos));
            attempt.requestTurn(TurnRequest.newBuilder()
                    .setCall(id)
                    .setRunMillis(isLast ? 0 : (int) TimeUnit.NANOSECONDS.toMillis(runNanos))
                    .setIsTimer(reserve == Quota.Reserve.TIMER)
                    .build());
        }
        return new Outcome<>(this, attempt.build(), result, thrown, endNanos - startNanos);
    }

    void succeed(@Nullable R result) {
        sink.success(result);
    }

    void fail(Throwable error) {
        if (!isOver) {
            isOver = true;
            sink.error(error);
        }
    }
}
