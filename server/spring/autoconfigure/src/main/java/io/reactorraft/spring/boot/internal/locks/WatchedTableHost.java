package io.reactorraft.spring.boot.internal.locks;

import io.reactorraft.coordination.internal.table.TableHost;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The host of the tables of a {@link WatchedCoordination}. */
record WatchedTableHost(TableHost host, CoordinationCalls calls) implements TableHost {
    @Override
    public <T> Mono<T> request(Mono<T> request) {
        return calls.request(host.request(request));
    }

    @Override
    public <T> Mono<T> transaction(Mono<T> transaction) {
        return host.transaction(transaction);
    }

    @Override
    public <T> Flux<T> stream(Flux<T> stream) {
        return calls.stream(host.stream(stream));
    }

    @Override
    public Mono<Void> workBegins() {
        return host.workBegins();
    }

    @Override
    public Mono<Void> workEnds() {
        return host.workEnds();
    }
}
