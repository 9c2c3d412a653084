package io.reactorraft.internal.catchup;

import io.reactorraft.internal.state.ReplicatedState.Captured;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Lends the capture of a store to a transport. A second reading of a store could see another state, and a transfer that continued with it
 * would splice the two. So only the first subscription gets the content.
 *
 * <p>The store may block, so its subscription, requests and cancel run one at a time on a thread that may block. They are never
 * interrupted, since an interrupt would close the store's files.
 */
final class ReadOnce {
    private ReadOnce() {}

    /** However the result ends, the state machine releases its capture, also if {@code reader} never subscribed or cancelled. */
    static Mono<Void> lend(Captured captured, Scheduler timers, Function<Flux<ByteBuffer>, Mono<Void>> reader) {
        Scheduler calls = Schedulers.fromExecutor(
                task -> timers.schedule(() -> RaftSchedulers.offTimers().schedule(task)), true);
        AtomicBoolean isTaken = new AtomicBoolean();
        Flux<ByteBuffer> first = Flux.defer(() -> isTaken.getAndSet(true) ? cut() : captured.content());
        Sinks.Empty<Void> over = Sinks.empty();
        AtomicBoolean isOver = new AtomicBoolean();
        Flux<ByteBuffer> once = first.subscribeOn(calls)
                .cancelOn(calls)
                .takeUntilOther(over.asMono())
                .concatWith(Flux.defer(() -> isOver.get() ? cut() : Flux.empty())); // it must not look whole
        return Mono.defer(() -> reader.apply(once)).doFinally(end -> {
            isOver.set(true);
            over.tryEmitEmpty();
            if (!isTaken.getAndSet(true)) {
                calls.schedule(captured::release);
            }
        });
    }

    private static Flux<ByteBuffer> cut() {
        return Flux.error(new IllegalStateException("the transfer was cut, and a store's capture is read only once"));
    }
}
