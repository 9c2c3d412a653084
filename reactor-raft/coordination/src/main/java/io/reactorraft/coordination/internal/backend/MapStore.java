package io.reactorraft.coordination.internal.backend;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.store.SortedTree;
import io.reactorraft.coordination.internal.store.Versioned;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The encoded entries of the shared maps. A key is the name of its map, {@link #SEPARATOR}, and the key within the map. Thread-safe. */
public interface MapStore extends KeyWriter {
    /** No name of a map has this character, so no key belongs to two maps. */
    char SEPARATOR = '\0';

    /** A value, and whether its key ends by itself. */
    record Found(Versioned value, boolean hasLifetime) {}

    /** Empty if the key has no value. Reflects everything that was acknowledged before. */
    Mono<Found> get(String key);

    /**
     * Applied at most once. Answers the revision of the change; empty if the key has another revision.
     *
     * @param value null: removes the key
     * @param revision which the key must have; 0: the key must have no value; null: any
     */
    Mono<Long> put(String key, @Nullable ByteString value, @Nullable Long revision);

    /**
     * A tree that has at least the entries of one map: now, then after changes of that map. Otherwise as {@link Backend#follow}.
     *
     * @param prefix the name of the map, and the separator
     */
    Flux<SortedTree> follow(String prefix);

    /** The whole map, and then each of its transactions. The subscriber must ask for everything, and must not block. */
    Flux<MapUpdate> updates(String prefix);
}
