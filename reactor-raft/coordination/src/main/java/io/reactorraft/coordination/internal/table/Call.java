package io.reactorraft.coordination.internal.table;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.replica.TableLog;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.MonoSink;

/** A function that waits for its commit, and its caller. The {@link Committer} guards the fields that change. */
final class Call<R> {

    private final Function<Attempt, ? extends @Nullable R> function;
    private final MonoSink<R> sink;
    private final long beganNanos;
    private volatile boolean isOver;

    /** Rounds with a higher number run on rows that include all that was acknowledged before this call began. */
    long currentAfterRound = Long.MAX_VALUE;

    /** Why the latest try came to nothing, for the error at the deadline. */
    @Nullable
    RaftException obstacle;

    Call(Function<Attempt, ? extends @Nullable R> function, MonoSink<R> sink, long beganNanos) {
        this.function = function;
        this.sink = sink;
        this.beganNanos = beganNanos;
        sink.onCancel(() -> isOver = true);
    }

    /** Whether the caller has left, or has an error already. */
    boolean isOver() {
        return isOver;
    }

    boolean isLate(long nowNanos) {
        return nowNanos - beganNanos >= TableLog.TIMEOUT.toNanos();
    }

    Outcome<R> run(Batch batch) {
        batch.advanceTo(beganNanos);
        Attempt attempt = new Attempt(batch);
        try {
            R result = function.apply(attempt);
            return new Outcome<>(this, attempt.build(), result, null);
        } catch (Throwable thrown) { // even an error belongs to this caller alone
            attempt.discardWrites();
            return new Outcome<>(this, attempt.build(), null, thrown);
        }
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
