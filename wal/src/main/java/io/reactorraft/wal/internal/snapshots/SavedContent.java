package io.reactorraft.wal.internal.snapshots;

import io.reactorraft.spi.internal.RaftSchedulers;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.reactivestreams.Subscription;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Subscribes to a snapshot's content, which is application code. That code may block, and the snapshot store's thread serves all groups. So
 * subscribe, request and cancel run on {@link RaftSchedulers#blocking}. These calls hold a thread only while they run. They are never
 * interrupted, because an interrupt would close the state machine's files.
 */
public final class SavedContent {
    private static final Logger log = LoggerFactory.getLogger(SavedContent.class);

    /** Runs subscribe, request and cancel on threads that may block. Each subscriber's tasks run in order. */
    private static final Scheduler CALLS = Schedulers.fromExecutor(RaftSchedulers.blocking()::schedule, true);

    private SavedContent() {}

    /**
     * Passes the content to {@code save}. If {@code save} ends without having subscribed to the content, the content is subscribed to and
     * cancelled, so that the state machine releases what it has captured.
     */
    public static <T> Mono<T> use(Flux<ByteBuffer> content, Function<Flux<ByteBuffer>, Mono<T>> save) {
        return Mono.defer(() -> {
            AtomicBoolean isTaken = new AtomicBoolean();
            Flux<ByteBuffer> once = Flux.defer(() -> isTaken.getAndSet(true) ? Flux.never() : content);
            return save.apply(once.subscribeOn(CALLS).cancelOn(CALLS)).doFinally(end -> {
                if (!isTaken.getAndSet(true)) {
                    RaftSchedulers.blocking().schedule(() -> content.subscribe(new Cancelling()));
                }
            });
        });
    }

    private static final class Cancelling extends BaseSubscriber<ByteBuffer> {
        @Override
        protected void hookOnSubscribe(Subscription subscription) {
            cancel();
        }

        @Override
        protected void hookOnError(Throwable failure) {
            log.debug("a snapshot that was refused has failed, too", failure);
        }
    }
}
