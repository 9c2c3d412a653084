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
 * <p>All tasks of a batch are written, one fsync makes them durable, and then they complete in order.
 */
final class Work {
    private static final Logger log = LoggerFactory.getLogger(Work.class);

    private final AtomicInteger waiting;
    private final Write write;
    private final Sinks.One<Void> promise = Sinks.unsafe().one();

    @FunctionalInterface
    interface Write {

        /** Throws to reject this write, which leaves the log usable. In contrast, any error in {@link #to} stops the log. */
        default void check(WalWriter writer) {}

        void to(WalWriter writer) throws IOException;
    }

    /** A slow write, such as the deletion of a group. It starts a new batch, so that the writes before it do not have to wait. */
    interface Slow extends Write {}

    /** Creates a task for one write. {@code waiting} counts the tasks that have been submitted and have not completed. */
    Work(AtomicInteger waiting, Write write) {
        this.waiting = waiting;
        this.write = write;
    }

    /** Counts this task as waiting, and returns the new count. */
    int take() {
        return waiting.incrementAndGet();
    }

    /** Signals on the log's thread when the task is done. Any number of subscribers may subscribe, at any time. */
    Mono<Void> done() {
        return promise.asMono();
    }

    Write write() {
        return write;
    }

    /** Signals completion or the error. An exception from a subscriber is logged, and does not stop the log. */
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
