package io.reactorraft.spring.boot.internal.database;

import io.reactorraft.spi.GroupStore;
import java.util.UUID;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Gives the one group of a test's context a name of its own in the store. Spring keeps earlier contexts running. One of them would
 * otherwise lead, and run this test's jobs with its own beans. Thread-safe.
 */
final class TestRecords implements GroupStore {
    private final String own = "test/" + UUID.randomUUID();
    private final GroupStore store;

    TestRecords(GroupStore store) {
        this.store = store;
    }

    @Override
    public Mono<GroupStore.Versioned> read(String group, String name) {
        return store.read(own, name);
    }

    @Override
    public Mono<Boolean> replace(String group, String name, long expectedVersion, GroupStore.Versioned next) {
        return store.replace(own, name, expectedVersion, next);
    }

    @Override
    public Flux<String> names(String group) {
        return store.names(own);
    }

    @Override
    public Mono<Void> remove(String group, String name) {
        return store.remove(own, name);
    }

    @Override
    public Mono<String> host() {
        return store.host();
    }

    Mono<Void> removeAll() {
        return store.names(own)
                .collectList()
                .flatMapIterable(names -> names)
                .concatMap(name -> store.remove(own, name))
                .then();
    }
}
