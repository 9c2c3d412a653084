package io.reactorraft.client;

import org.jspecify.annotations.Nullable;

/**
 * A put or a delete, as a watch reports it.
 *
 * @param value null: the key was deleted
 */
public record Change<V>(String key, @Nullable V value, long revision) {

    public boolean isDelete() {
        return value == null;
    }
}
