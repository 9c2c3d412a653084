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
 * Wraps the store of a Spring test context, and keeps the group's records under a unique name. Spring caches earlier
 * test contexts and keeps them running. With a shared name, an earlier context would lead, and would run this test's
 * jobs with the wrong beans. {@link ApplicationStore} installs the wrapper.
 *
 * <p>Once the shutdown has begun, records are read and written only in memory. No later group will read them, and the
 * test's database may already have stopped. This class is thread-safe.
 */
final class TestRecords implements GroupStore {
    private final String uniqueGroup = "test/" + UUID.randomUUID();
    private final GroupStore store;
    private final BooleanSupplier isShuttingDown;

    /** The records that were read or written so far, by name. They replace the store during the shutdown. */
    private final Map<String, GroupStore.Versioned> copies = new ConcurrentHashMap<>();

    TestRecords(GroupStore store, BooleanSupplier isShuttingDown) {
        this.store = store;
        this.isShuttingDown = isShuttingDown;
    }

    @Override
    public Mono<GroupStore.Versioned> read(String group, String name) {
        return unlessShuttingDown(
                store.read(uniqueGroup, name).doOnNext(row -> copies.put(name, row)), () -> copies.get(name));
    }

    @Override
    public Mono<Boolean> replace(String group, String name, long expectedVersion, GroupStore.Versioned next) {
        return unlessShuttingDown(store.replace(uniqueGroup, name, expectedVersion, next), () -> true)
                .doOnNext(isWritten -> {
                    if (isWritten) {
                        copies.merge(name, next, (one, other) -> one.version() > other.version() ? one : other);
                    }
                });
    }

    @Override
    public Flux<String> names(String group) {
        return unlessShuttingDown(store.names(uniqueGroup).collectList(), () -> List.copyOf(copies.keySet()))
                .flatMapIterable(names -> names);
    }

    @Override
    public Mono<Void> remove(String group, String name) {
        return unlessShuttingDown(store.remove(uniqueGroup, name), () -> null)
                .doOnSuccess(removed -> copies.remove(name));
    }

    private <T> Mono<T> unlessShuttingDown(Mono<T> inTheStore, Supplier<@Nullable T> inMemory) {
        return Mono.defer(() -> isShuttingDown.getAsBoolean() ? Mono.justOrEmpty(inMemory.get()) : inTheStore);
    }

    @Override
    public Mono<String> host() {
        return store.host();
    }

    /** Removes this test's records from the real store. */
    Mono<Void> removeAll() {
        return store.names(uniqueGroup)
                .collectList()
                .flatMapIterable(names -> names)
                .concatMap(name -> store.remove(uniqueGroup, name))
                .then();
    }
}
