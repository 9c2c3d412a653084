package io.reactorraft.coordination.internal.table;

import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Lets a framework fit the tables into the start and the end of its application. */
public interface TableHost {

    /** For a program that starts its node by itself. */
    TableHost NONE = new TableHost() {};

    /** Sees each request of the application before its subscription. */
    default <T> Mono<T> request(Mono<T> request) {
        return request;
    }

    /** Sees each transaction of the application before its subscription, with all its runs. It is also a {@link #request}. */
    default <T> Mono<T> transaction(Mono<T> transaction) {
        return transaction;
    }

    /** Sees each live stream of the application before its subscription. */
    default <T> Flux<T> stream(Flux<T> stream) {
        return stream;
    }

    /** Completes when the methods of timers and events may run. */
    default Mono<Void> workBegins() {
        return Mono.empty();
    }

    /** Completes when those methods must run no more. */
    default Mono<Void> workEnds() {
        return Mono.never();
    }
}
