package io.reactorraft.testkit.internal.memory;

import io.reactorraft.spi.GroupStore;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentSkipListMap;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A {@link GroupStore} for nodes in one process. It signals on the calling thread. Thread-safe. */
public final class InMemoryGroupStore implements GroupStore {

    private final Map<String, ConcurrentMap<String, GroupStore.Versioned>> groups = new ConcurrentHashMap<>();

    private ConcurrentMap<String, GroupStore.Versioned> recordsOf(String group) {
        return groups.computeIfAbsent(group, absent -> new ConcurrentSkipListMap<>());
    }

    @Override
    public Mono<GroupStore.Versioned> read(String group, String name) {
        return Mono.fromSupplier(() -> recordsOf(group).get(name));
    }

    @Override
    public Mono<Boolean> replace(String group, String name, long expectedVersion, GroupStore.Versioned next) {
        return Mono.fromSupplier(() -> {
            ConcurrentMap<String, GroupStore.Versioned> records = recordsOf(group);
            if (expectedVersion == ABSENT) {
                return records.putIfAbsent(name, next) == null;
            }
            GroupStore.Versioned present = records.get(name);
            return present != null && present.version() == expectedVersion && records.replace(name, present, next);
        });
    }

    @Override
    public Flux<String> names(String group) {
        return Flux.defer(() -> Flux.fromIterable(List.copyOf(recordsOf(group).keySet())));
    }

    @Override
    public Mono<Void> remove(String group, String name) {
        return Mono.fromRunnable(() -> recordsOf(group).remove(name));
    }
}
