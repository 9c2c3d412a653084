package io.reactorraft.client;

/**
 * The result of a conditional write.
 *
 * @param applied whether the condition was met
 * @param revision the revision of this change. If the condition failed, the key's revision or {@link Keys#ABSENT}
 */
public record Written(boolean applied, long revision) {}
