package io.reactorraft.coordination;

import org.jspecify.annotations.Nullable;

/**
 * A change of one entry of a {@link SharedMap}.
 *
 * @param entry null: the key was removed
 * @param more whether the next change belongs together with this one. A copy of the map is consistent whenever this is false
 */
public record MapChange<V>(String key, @Nullable Entry<V> entry, ChangeCause cause, boolean more) {}
