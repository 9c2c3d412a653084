package io.reactorraft.internal.stream;

import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.FluxSink;

/**
 * One subscription to the result of a query. It has no queue: while its subscriber has no demand, its query does not run.
 *
 * <p><b>Threads.</b> {@link #query} runs on the apply thread, and everything else on the signal thread.
 */
final class Watcher<T> {
    private final Supplier<? extends @Nullable T> query;
    private final FluxSink<T> sink;
    private final Disposable.Swap firstRead = Disposables.swap();
    private @Nullable T emitted;

    /** The index of the state that the subscriber knows; -1 before it knows any. */
    private long index = -1;

    private long lastWorkNanos;
    private long toldAtNanos;
    private long restNanos;

    Watcher(Supplier<? extends @Nullable T> query, FluxSink<T> sink) {
        this.query = query;
        this.sink = sink;
    }

    /** The read that the watch begins with. Any thread. */
    Disposable.Swap firstRead() {
        return firstRead;
    }

    boolean hasDemand() {
        return !sink.isCancelled() && sink.requestedFromDownstream() > 0;
    }

    /** Whether the subscriber asks for a value, and may not know the state at this index. */
    boolean isDue(long appliedIndex, long nowNanos) {
        return isBehind(appliedIndex) && (restNanos == 0 || nowNanos - toldAtNanos >= restNanos);
    }

    /** Whether its subscriber asks for a value, and has not seen this state. */
    boolean isBehind(long appliedIndex) {
        return index < appliedIndex && hasDemand();
    }

    /**
     * Returns what a turn of this watcher usually takes. That is the shorter of its last two turns, since a pause of the collector, or
     * classes that are loaded, may have made one turn long.
     */
    long usualWork(long workNanos) {
        long usual = Math.min(workNanos, lastWorkNanos);
        lastWorkNanos = workNanos;
        return usual;
    }

    /** The watcher is not due for this long. */
    void rest(long nowNanos, long nanos) {
        toldAtNanos = nowNanos;
        restNanos = nanos;
    }

    /** The group has another history, so the subscriber's index says nothing. */
    void forgetIndex() {
        index = -1;
    }

    /** Runs the query, whose failure concerns this subscriber alone. */
    Answer query(LongSupplier nanoTime) {
        long began = nanoTime.getAsLong();
        try {
            return new Answer(query.get(), null, nanoTime.getAsLong() - began);
        } catch (Throwable ofQuery) {
            return new Answer(null, ofQuery, 0);
        }
    }

    void fail(Throwable why) {
        if (!sink.isCancelled()) {
            sink.error(why);
        }
    }

    /** What one run of the query gave. */
    final class Answer {
        private final @Nullable T value;
        private final @Nullable Throwable failure;
        private final long queryNanos;

        private Answer(@Nullable T value, @Nullable Throwable failure, long queryNanos) {
            this.queryNanos = queryNanos;
            this.value = value;
            this.failure = failure;
        }

        /** Tells the subscriber, and returns whether that was a new value. Throws what the subscriber or {@code equals} throws. */
        boolean tell(long readIndex) {
            if (failure != null) {
                fail(failure);
                return false;
            }
            if (!hasDemand()) {
                return false;
            }
            index = readIndex;
            if (value == null || Objects.equals(value, emitted)) {
                return false;
            }
            emitted = value;
            sink.next(value);
            return true;
        }

        long queryNanos() {
            return queryNanos;
        }

        Watcher<T> watcher() {
            return Watcher.this;
        }
    }
}
