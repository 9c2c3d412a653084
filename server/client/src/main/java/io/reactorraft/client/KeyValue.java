package io.reactorraft.client;

/**
 * A key with its value.
 *
 * @param revision the revision of the key's last change
 */
public record KeyValue<V>(String key, V value, long revision) {}
