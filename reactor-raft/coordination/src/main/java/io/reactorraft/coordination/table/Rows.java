package io.reactorraft.coordination.table;

import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * A table, or a range of its keys. It only describes the range, so it is immutable and costs nothing to create.
 *
 * <p>The methods that narrow the range take a whole key, or the leading components of a record. With the key
 * {@code record Visit(String tenant, Instant time, UUID id)}, {@code visits.within("acme").from("acme", noon)} has the visits of one
 * tenant since noon. They throw an {@link IllegalArgumentException} if the values do not fit the key's components, or do not
 * repeat those that were given to {@link #within}.
 */
public interface Rows<K, V> {

    /** Returns the rows whose keys begin with these components. */
    Rows<K, V> within(Object... components);

    /** Returns the rows whose keys begin with these components, and all later rows. */
    Rows<K, V> from(Object... components);

    /** Returns the rows behind all keys that begin with these components. */
    Rows<K, V> after(Object... components);

    /** Returns the rows ahead of all keys that begin with these components. */
    Rows<K, V> before(Object... components);

    /**
     * Emits the rows of one moment in the order of their keys. The read is linearizable, and rows are decoded on demand. A subscriber that
     * stands still keeps old rows in the heap, so it fails with {@link io.reactorraft.RaftException.Overloaded} if all readers keep too much.
     */
    Flux<Row<K, V>> list();

    /** Like {@link #list}, but only up to so many rows. */
    default Flux<Row<K, V>> first(int limit) {
        return list().take(limit);
    }

    /** Like {@link #first}, but beginning with the highest key, and descending. */
    Flux<Row<K, V>> last(int limit);

    /**
     * Emits the rows now, and then only what changes, as {@link TableChange} describes. The first rows include every transaction that was
     * acknowledged before. A subscriber that falls behind gets only the latest value of each row, so use {@link Tx#emit} where every step
     * counts. The stream survives outages, and completes when the node stops.
     */
    Flux<TableChange<K, V>> changes();

    /**
     * Like {@link #changes()}, for a reader in another process, such as a browser. If the id can be resumed, the stream begins with what
     * has changed since, and otherwise with a reset.
     *
     * <p>The stream fails with a {@link io.reactorraft.RaftException} once this instance has had no leader for ten seconds, so that the
     * reader resumes on another instance instead of showing old rows.
     *
     * @param lastId the latest {@link TableChange#id} that the reader got from any instance, or null. That of another range gives a reset
     */
    Flux<TableChange<K, V>> changes(@Nullable String lastId);
}
