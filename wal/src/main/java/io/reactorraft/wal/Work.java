package io.reactorraft.wal;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * A task for the log's thread, with the signal of its completion.
 *
 * <p>Writes are gathered: all of a batch are written, one sync makes them durable, then each promise is kept, in order.
 */
final class Work {
    private static final Logger log = LoggerFactory.getLogger(Work.class);

    private final AtomicInteger waiting;
    private final Write write;
    private final Sinks.One<Void> promise = Sinks.unsafe().one();

    @FunctionalInterface
    interface Write {

        /** Refuses what cannot be written. The log goes on then, whereas any error of {@link #to} ends it. */
        default void check(WalWriter writer) {}

        void to(WalWriter writer) throws IOException;
    }

    /** Slow work. It begins a new batch, so that the work before it does not have to wait. */
    interface Slow extends Write {}

    /** {@code waiting} counts what is taken and not done. */
    Work(AtomicInteger waiting, Write write) {
        this.waiting = waiting;
        this.write = write;
    }

    /** Counts itself, and says how many there are now. */
    int take() {
        return waiting.incrementAndGet();
    }

    /** Signals once the work is done, on the log's thread; many may subscribe, at any time. */
    Mono<Void> done() {
        return promise.asMono();
    }

    Write write() {
        return write;
    }

    /** Keeps the promise, or breaks it with an error. An error of the one who is told is not ours to stop for. */
    void end(@Nullable Throwable error) {
        waiting.decrementAndGet();
        try {
            if (error == null) {
                promise.tryEmitEmpty();
            } else {
                promise.tryEmitError(error);
            }
        } catch (Throwable thrown) {
            log.error("a subscriber of the log threw", thrown);
        }
    }
}
