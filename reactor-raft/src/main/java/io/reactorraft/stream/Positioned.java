package io.reactorraft.stream;

import org.jspecify.annotations.Nullable;

/**
 * The result of a query or command, together with the log position at which it was computed.
 *
 * @param position the position up to which the value reflects all commands. It reflects no later command
 */
public record Positioned<T extends @Nullable Object>(T value, Position position) {}
