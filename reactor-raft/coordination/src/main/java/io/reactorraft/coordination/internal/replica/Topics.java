package io.reactorraft.coordination.internal.replica;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import reactor.core.publisher.FluxSink;

/** Indexes subscribers by topic, so that an event costs nothing for the subscribers of other topics. Thread-safe. */
public final class Topics<K, T> {
    private final Map<K, Map<Long, FluxSink<T>>> subscribers = new ConcurrentHashMap<>();

    /** Gives subscribers an order, so that a simulation can be repeated. */
    private final AtomicLong count = new AtomicLong();

    /** Answers what removes the subscriber again. */
    public Runnable add(K topic, FluxSink<T> sink) {
        long number = count.incrementAndGet();
        subscribers.compute(topic, (same, others) -> {
            Map<Long, FluxSink<T>> all = others == null ? new ConcurrentSkipListMap<>() : others;
            all.put(number, sink);
            return all;
        });
        return () -> subscribers.computeIfPresent(topic, (same, all) -> {
            all.remove(number);
            return all.isEmpty() ? null : all;
        });
    }

    public boolean isFollowed(K topic) {
        return subscribers.containsKey(topic);
    }

    /** A view. */
    public Set<K> followed() {
        return subscribers.keySet();
    }

    public void tell(K topic, T event) {
        subscribers.getOrDefault(topic, Map.of()).values().forEach(sink -> sink.next(event));
    }
}
