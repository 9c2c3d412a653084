package io.reactorraft.coordination.table;

/** A row with its key. */
public record Row<K, V>(K key, V value) {}
