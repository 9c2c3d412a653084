package io.reactorraft.internal.discovery.node;

import io.reactorraft.internal.threads.SerialQueue;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/**
 * A hot stream that gives a new subscriber the latest value first. A slow subscriber misses values in between, so no
 * queue grows. {@link Memberships} uses this class for the streams that must go on when a member ends, such as the
 * leadership.
 *
 * <p><b>Threads.</b> Values are set on the signal thread. Subscriptions are moved to that thread, so the replayed value
 * arrives there too.
 */
final class Latest<T> {

    private final Sinks.Many<T> sink = Sinks.many().replay().latest();
    private final Flux<T> flux;

    Latest(SerialQueue signals) {
        this.flux = signals.streams().subscribeOn(sink.asFlux().onBackpressureLatest());
    }

    void set(T value) {
        // The result is ignored, because a value that comes after the end may be dropped.
        sink.tryEmitNext(value);
    }

    void end() {
        sink.tryEmitComplete();
    }

    Flux<T> flux() {
        return flux;
    }
}
