package io.reactorraft.coordination;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import reactor.core.publisher.FluxSink;

/** Subscribers by what they follow, so that an event costs nothing for those of other topics. Thread-safe. */
final class Topics<K, T> {
    private final Map<K, Set<FluxSink<T>>> subscribers = new ConcurrentHashMap<>();

    /** Answers what removes the subscriber again. */
    Runnable add(K topic, FluxSink<T> sink) {
        subscribers.compute(topic, (same, others) -> {
            Set<FluxSink<T>> all = others == null ? ConcurrentHashMap.newKeySet() : others;
            all.add(sink);
            return all;
        });
        return () -> subscribers.computeIfPresent(topic, (same, all) -> {
            all.remove(sink);
            return all.isEmpty() ? null : all;
        });
    }

    boolean isFollowed(K topic) {
        return subscribers.containsKey(topic);
    }

    /** A view. */
    Set<K> followed() {
        return subscribers.keySet();
    }

    void tell(K topic, T event) {
        subscribers.getOrDefault(topic, Set.of()).forEach(sink -> sink.next(event));
    }
}
