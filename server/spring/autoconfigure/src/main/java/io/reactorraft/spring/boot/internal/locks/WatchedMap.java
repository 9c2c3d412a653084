package io.reactorraft.spring.boot.internal.locks;

import io.reactorraft.coordination.Entry;
import io.reactorraft.coordination.MapChange;
import io.reactorraft.coordination.OnDelete;
import io.reactorraft.coordination.SharedMap;
import io.reactorraft.coordination.Transaction;
import java.time.Duration;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A map of a {@link WatchedCoordination}. */
class WatchedMap<V> implements SharedMap<V> {
    private final SharedMap<V> map;
    private final CoordinationCalls calls;

    WatchedMap(SharedMap<V> map, CoordinationCalls calls) {
        this.map = map;
        this.calls = calls;
    }

    @Override
    public Mono<Entry<V>> get(String key) {
        return calls.request(map.get(key));
    }

    @Override
    public Mono<Long> put(String key, V value) {
        return calls.request(map.put(key, value));
    }

    @Override
    public Mono<Long> put(String key, V value, Duration timeToLive) {
        return calls.request(map.put(key, value, timeToLive));
    }

    @Override
    public Mono<Entry<V>> update(String key, Function<? super @Nullable V, ? extends @Nullable V> change) {
        return calls.request(map.update(key, change));
    }

    @Override
    public Mono<Void> remove(String key) {
        return calls.request(map.remove(key));
    }

    @Override
    public Flux<Map<String, Entry<V>>> watch() {
        return calls.stream(map.watch());
    }

    @Override
    public Transaction<V> transaction() {
        return new WatchedTransaction<>(map.transaction(), calls);
    }

    @Override
    public Flux<Long> register(String key, V value) {
        return calls.stream(map.register(key, value));
    }

    @Override
    public Flux<Long> register(String key, V value, OnDelete onDelete) {
        return calls.stream(map.register(key, value, onDelete));
    }

    @Override
    public Flux<MapChange<V>> changes() {
        return calls.stream(map.changes());
    }
}
