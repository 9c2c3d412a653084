package io.reactorraft.client;

/**
 * The result of a write with a condition.
 *
 * @param applied whether the condition held
 * @param revision of this change; if the condition failed, of the key's last change, or {@link Keys#ABSENT}
 */
public record Written(boolean applied, long revision) {}
