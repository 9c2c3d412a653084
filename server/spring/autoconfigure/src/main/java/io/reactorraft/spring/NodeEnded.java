package io.reactorraft.spring;

import org.jspecify.annotations.Nullable;

/**
 * Application event: the Raft node ended by itself, and not because the application stops.
 *
 * @param failure what ended it; null: the node was removed from its group
 */
public record NodeEnded(@Nullable Throwable failure) {}
