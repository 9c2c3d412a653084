package io.reactorraft.coordination.internal.backend;

import io.reactorraft.RaftException;
import io.reactorraft.spi.internal.EventLoops;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Takes the application's codec off event loops when a key is written. A caller on another thread encodes the value itself, unless writes
 * wait here, because one of them may be its own. Thread-safe.
 */
public final class EncodingQueue {
    /** Writes that may wait for the codec in one coordination or client. */
    public static final int MAX_WAITING = 100_000;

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
        return Mono.defer(() -> unfinished.get() == 0 && !EventLoops.isCurrent()
                ? write
                : turn().then(write.onErrorResume(EncodingQueue::elsewhere)));
    }

    /** A subscriber that blocks on the queue's thread would hold up all writes. Without {@code hide()}, Reactor may interrupt it. */
    private static <T> Mono<T> elsewhere(Throwable error) {
        return Mono.<T>error(error).hide().publishOn(Schedulers.boundedElastic());
    }

    private Mono<Void> turn() {
        return Mono.create(sink -> {
            if (unfinished.incrementAndGet() > MAX_WAITING) {
                unfinished.decrementAndGet();
                sink.error(new RaftException.Overloaded(
                        MAX_WAITING + " writes wait for their values to be encoded in this process",
                        Duration.ofSeconds(1)));
                return;
            }
            worker.execute(() -> {
                try {
                    sink.success();
                } finally {
                    unfinished.decrementAndGet();
                }
            });
        });
    }
}
