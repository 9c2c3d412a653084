package io.reactorraft.spring.boot.internal.locks;

import io.reactorraft.coordination.Coordination;
import io.reactorraft.spring.boot.internal.node.EarlyStart;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The observers of the application's calls of a {@link Coordination}. {@link EarlyStart} learns that a bean waits,
 * {@link LockHolders} learns who holds a lock, and {@link LockWaits} measures the wait for it.
 */
public record CoordinationCalls(EarlyStart early, LockHolders holders, LockWaits waits) {

    <T> Mono<T> request(Mono<T> request) {
        return early.afterFirstGroup(request);
    }

    <T> Flux<T> stream(Flux<T> stream) {
        return early.isNeeded() ? early.ifBlockedOn(stream) : stream;
    }
}
