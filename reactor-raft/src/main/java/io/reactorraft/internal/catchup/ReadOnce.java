package io.reactorraft.internal.catchup;

import io.reactorraft.internal.state.ReplicatedState.Captured;
import io.reactorraft.spi.RaftSchedulers;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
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

    /** However the result ends, the state machine releases its capture, also if {@code reader} never subscribed. */
    static Mono<Void> lend(Captured captured, Scheduler timers, Function<Flux<ByteBuffer>, Mono<Void>> reader) {
        Scheduler calls = Schedulers.fromExecutor(
                task -> timers.schedule(() -> RaftSchedulers.offTimers().schedule(task)), true);
        AtomicBoolean isTaken = new AtomicBoolean();
        Flux<ByteBuffer> first = Flux.defer(() -> isTaken.getAndSet(true) ? secondReading() : captured.content());
        Flux<ByteBuffer> once = first.subscribeOn(calls).cancelOn(calls);
        return Mono.defer(() -> reader.apply(once)).doFinally(end -> {
            if (!isTaken.getAndSet(true)) {
                calls.schedule(captured::release);
            }
        });
    }

    private static Flux<ByteBuffer> secondReading() {
        return Flux.error(new IllegalStateException("the transfer was cut, and a store's capture is read only once"));
    }
}
