package io.reactorraft.coordination;

import org.jspecify.annotations.Nullable;

/**
 * A change to one entry of a {@link SharedMap}.
 *
 * @param entry the new entry, or null if the key was removed
 * @param more whether the next change is part of the same atomic update. A copy of the map is consistent whenever this
 *     is false
 */
public record MapChange<V>(String key, @Nullable Entry<V> entry, ChangeCause cause, boolean more) {}
