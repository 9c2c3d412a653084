package io.reactorraft.internal.discovery;

import io.reactorraft.spi.GroupStore;
import io.reactorraft.testkit.InMemoryGroupStore;
import java.util.SortedMap;
import java.util.TreeMap;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** One instance's way to a store, which a test can break. */
final class SwitchedStore implements GroupStore {

    static final String GROUP = "test/default";

    final InMemoryGroupStore records;
    boolean isAway;
    int calls;

    SwitchedStore(InMemoryGroupStore records) {
        this.records = records;
    }

    private Mono<Void> call() {
        return Mono.defer(() -> {
            calls++;
            return isAway ? Mono.error(new IllegalStateException("connection refused")) : Mono.empty();
        });
    }

    @Override
    public Mono<GroupStore.Versioned> read(String group, String name) {
        return call().then(records.read(group, name));
    }

    @Override
    public Mono<Boolean> replace(String group, String name, long expectedVersion, GroupStore.Versioned next) {
        if (next.value().remaining() > MAX_VALUE_BYTES || name.length() > MAX_NAME_LENGTH) {
            throw new AssertionError("the record " + name + " is too large");
        }
        return call().then(records.replace(group, name, expectedVersion, next));
    }

    @Override
    public Flux<String> names(String group) {
        return call().thenMany(records.names(group));
    }

    @Override
    public Mono<Void> remove(String group, String name) {
        return call().then(records.remove(group, name));
    }

    /** The records whose names begin so. */
    SortedMap<String, GroupStore.Versioned> dump(String prefix) {
        SortedMap<String, GroupStore.Versioned> all = new TreeMap<>();
        records.names(GROUP)
                .filter(name -> name.startsWith(prefix))
                .flatMap(name -> records.read(GROUP, name).doOnNext(row -> all.put(name, row)))
                .blockLast();
        return all;
    }

    void put(String name, GroupStore.Versioned row) {
        records.remove(GROUP, name)
                .then(records.replace(GROUP, name, ABSENT, row))
                .block();
    }

    void delete(String prefix) {
        dump(prefix).keySet().forEach(name -> records.remove(GROUP, name).block());
    }
}
