package io.reactorraft.coordination.table;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** All tables at one moment. Each row is decoded for the caller, who may keep or change it. Valid only until its function returns. */
public interface View {

    /** Returns the row with this key. */
    <K, V> Optional<V> get(Table<K, V> table, K key);

    /** Returns the rows in the order of their keys. */
    default <K, V> List<Row<K, V>> list(Rows<K, V> rows) {
        return first(rows, Integer.MAX_VALUE);
    }

    /** Returns up to so many rows, beginning with the lowest key. A transaction does not conflict with changes behind the last of them. */
    <K, V> List<Row<K, V>> first(Rows<K, V> rows, int limit);

    /** Like {@link #first}, but beginning with the highest key, and descending. */
    <K, V> List<Row<K, V>> last(Rows<K, V> rows, int limit);

    /** Counts the rows without reading them. A transaction does not conflict with changes that leave the count as it is. */
    int count(Rows<?, ?> rows);

    /** Returns the group's time, which follows the clocks of most members. It does not change while the function runs. */
    Instant now();
}
