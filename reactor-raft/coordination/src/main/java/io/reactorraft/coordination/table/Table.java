package io.reactorraft.coordination.table;

import java.util.Optional;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A table, from {@link Tables#table}. Its publishers are for use outside transactions, and fail as {@link Tables} describes. */
public interface Table<K, V> extends Rows<K, V> {

    /** Returns the name under which the rows are stored. */
    String name();

    /** Emits the row, or completes empty if there is none. The read is linearizable. */
    Mono<V> get(K key);

    /** Adds or replaces a row, in a transaction of its own. */
    Mono<Void> put(K key, V row);

    /** Removes a row in a transaction of its own, and emits whether there was one. */
    Mono<Boolean> remove(K key);

    /**
     * Emits the row now and after each change. A slow subscriber skips to the latest, and changes in quick succession are emitted up to 10 ms late. The stream survives outages, and completes when the
     * node stops.
     */
    Flux<Optional<V>> watch(K key);
}
