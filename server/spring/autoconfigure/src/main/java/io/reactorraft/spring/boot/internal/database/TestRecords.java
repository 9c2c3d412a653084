package io.reactorraft.spring.boot.internal.database;

import io.reactorraft.spi.GroupStore;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Gives the one group of a test's context a name of its own in the store. Spring keeps earlier contexts running. One of them would
 * otherwise lead, and run this test's jobs with its own beans.
 *
 * <p>From the shutdown on, the records are in memory alone. Nobody will read them, and the test's database may have stopped first. Thread-safe.
 */
final class TestRecords implements GroupStore {
    private final String own = "test/" + UUID.randomUUID();
    private final GroupStore store;
    private final BooleanSupplier isShuttingDown;
    private final Map<String, GroupStore.Versioned> copies = new ConcurrentHashMap<>();

    TestRecords(GroupStore store, BooleanSupplier isShuttingDown) {
        this.store = store;
        this.isShuttingDown = isShuttingDown;
    }

    @Override
    public Mono<GroupStore.Versioned> read(String group, String name) {
        return unlessShuttingDown(store.read(own, name).doOnNext(row -> copies.put(name, row)), () -> copies.get(name));
    }

    @Override
    public Mono<Boolean> replace(String group, String name, long expectedVersion, GroupStore.Versioned next) {
        return unlessShuttingDown(store.replace(own, name, expectedVersion, next), () -> true)
                .doOnNext(isWritten -> {
                    if (isWritten) {
                        copies.merge(name, next, (one, other) -> one.version() > other.version() ? one : other);
                    }
                });
    }

    @Override
    public Flux<String> names(String group) {
        return unlessShuttingDown(store.names(own).collectList(), () -> List.copyOf(copies.keySet()))
                .flatMapIterable(names -> names);
    }

    @Override
    public Mono<Void> remove(String group, String name) {
        return unlessShuttingDown(store.remove(own, name), () -> null).doOnSuccess(removed -> copies.remove(name));
    }

    private <T> Mono<T> unlessShuttingDown(Mono<T> inTheStore, Supplier<@Nullable T> inMemory) {
        return Mono.defer(() -> isShuttingDown.getAsBoolean() ? Mono.justOrEmpty(inMemory.get()) : inTheStore);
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
