package io.reactorraft.internal.discovery.node;

import io.reactorraft.internal.threads.SerialQueue;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/** A hot stream that begins with its latest value, and keeps one value for a slow subscriber. Values are set on the signal thread. */
final class Latest<T> {

    private final Sinks.Many<T> sink = Sinks.many().replay().latest();
    private final Flux<T> flux;

    Latest(SerialQueue signals) {
        this.flux = sink.asFlux().onBackpressureLatest().subscribeOn(signals);
    }

    void set(T value) {
        sink.tryEmitNext(value); // no effect after the end
    }

    void end() {
        sink.tryEmitComplete();
    }

    Flux<T> flux() {
        return flux;
    }
}
