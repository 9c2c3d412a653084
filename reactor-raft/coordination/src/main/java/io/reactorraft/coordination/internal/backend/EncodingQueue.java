package io.reactorraft.coordination.internal.backend;

import io.reactorraft.RaftException;
import io.reactorraft.spi.internal.EventLoops;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;

/**
 * Takes the application's codec off event loops when a key is written. A caller on another thread encodes the value itself, unless writes
 * wait here, because one of them may be its own. Thread-safe.
 */
public final class EncodingQueue {
    /** Writes that may wait for the codec in one coordination or client. */
    public static final int MAX_WAITING = 100_000;

    /** So long a write may wait. */
    public static final Duration MAX_WAIT = Duration.ofSeconds(10);

    private static final Duration IDLE_TIME = Duration.ofSeconds(10);

    private final AtomicInteger unfinished = new AtomicInteger();

    /** Its one thread ends when it is idle. */
    private final Executor worker =
            new ThreadPoolExecutor(0, 1, IDLE_TIME.toSeconds(), TimeUnit.SECONDS, new LinkedBlockingQueue<>(), work -> {
                Thread thread = new Thread(work, "raft-encode");
                thread.setDaemon(true);
                return thread;
            });

    /** Subscribes to the write on a thread that may call the application, after the caller's earlier writes. */
    public <T> Mono<T> inOrder(Mono<T> write) {
        return Mono.defer(() -> EventLoops.isCurrent() ? queued(write) : afterEarlier(write));
    }

    /** The same for a write that encodes nothing when it is subscribed to. */
    public <T> Mono<T> afterEarlier(Mono<T> write) {
        return Mono.defer(() -> unfinished.get() == 0 ? write : queued(write));
    }

    private <T> Mono<T> queued(Mono<T> write) {
        return Mono.<T>create(sink -> {
                    if (unfinished.incrementAndGet() > MAX_WAITING) {
                        unfinished.decrementAndGet();
                        sink.error(overloaded(
                                MAX_WAITING + " writes wait for their values to be encoded in this process"));
                        return;
                    }
                    AtomicBoolean isDecided = new AtomicBoolean();
                    Disposable.Swap running = Disposables.swap();
                    running.update(Mono.delay(MAX_WAIT)
                            .filter(late -> isDecided.compareAndSet(false, true))
                            .subscribe(late -> sink.error(
                                    overloaded("the write waited too long for the codec of an earlier write"))));
                    sink.onCancel(running);
                    worker.execute(() -> {
                        try {
                            if (!running.isDisposed() && isDecided.compareAndSet(false, true)) {
                                running.update(write.map(Optional::of)
                                        .defaultIfEmpty(Optional.empty())
                                        .subscribe(
                                                result -> result.ifPresentOrElse(sink::success, sink::success),
                                                sink::error,
                                                null,
                                                Context.of(sink.contextView())));
                            }
                        } catch (
                                Throwable
                                        ofCodec) { // Reactor throws a JVM error, which would reach no caller from this
                            // thread
                            sink.error(ofCodec);
                        } finally {
                            unfinished.decrementAndGet();
                        }
                    });
                })
                .onErrorResume(EncodingQueue::elsewhere);
    }

    private static RaftException overloaded(String why) {
        return new RaftException.Overloaded(why, Duration.ofSeconds(1));
    }

    /** A subscriber that blocks on the queue's thread would hold up all writes. Without {@code hide()}, Reactor may interrupt it. */
    private static <T> Mono<T> elsewhere(Throwable error) {
        return Mono.<T>error(error).hide().publishOn(RaftSchedulers.blocking());
    }
}
