package io.reactorraft.client;

import org.jspecify.annotations.Nullable;

/**
 * A put or a delete that a watch reports.
 *
 * @param value the new value, or null if the key was deleted
 */
public record Change<V>(String key, @Nullable V value, long revision) {

    public boolean isDelete() {
        return value == null;
    }
}
