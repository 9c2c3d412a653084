package io.reactorraft.spring;

import org.jspecify.annotations.Nullable;

/**
 * An application event that is published when the Raft node terminates although the application is not stopping.
 *
 * @param failure the error that terminated the node, or null if the node was removed from its group
 */
public record NodeEnded(@Nullable Throwable failure) {}
