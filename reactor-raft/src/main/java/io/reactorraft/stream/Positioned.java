package io.reactorraft.stream;

import org.jspecify.annotations.Nullable;

/**
 * The result of a query or of a command, and where in the log it arose.
 *
 * @param position the value reflects all commands up to this position, and no later one
 */
public record Positioned<T extends @Nullable Object>(T value, Position position) {}
