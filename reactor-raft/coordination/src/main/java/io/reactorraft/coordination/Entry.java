package io.reactorraft.coordination;

/**
 * A value in a {@link SharedMap}.
 *
 * @param revision the number of the value's last change, which is higher than that of any earlier change to any key
 */
public record Entry<V>(V value, long revision) {}
