package io.reactorraft.coordination.table;

import org.jspecify.annotations.Nullable;

/**
 * An element of {@link Rows#changes}. A subscriber that applies all elements in order has a copy of the rows.
 *
 * @param key null unless a row was put or removed
 * @param value null unless a row was put
 * @param id where {@link Rows#changes(String)} resumes, or null if this element leaves the latest id in place. Among puts and removals,
 *     only the last of those that belong together has an id, so no transaction is half applied there
 */
public record TableChange<K, V>(
        Kind kind,
        @Nullable K key,
        @Nullable V value,
        @Nullable String id) {

    /** What the subscriber must do. */
    public enum Kind {
        /** Forget all rows. The current rows follow. This can also come later, if the subscriber or its instance has fallen far behind. */
        RESET,
        /** Add or replace the row. */
        PUT,
        /** Remove the row, if there is one. */
        REMOVE,
        /** The copy is now complete, after a reset or a resumption. */
        SYNCED
    }
}
