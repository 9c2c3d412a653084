package io.reactorraft;

import org.jspecify.annotations.Nullable;

/**
 * The result of a proposal that was committed by a quorum and applied.
 *
 * @param term the term of the proposal's log entry
 * @param index the index of the proposal's log entry
 * @param result the value that the state machine returned
 */
public record Applied<R extends @Nullable Object>(long term, long index, R result) {}
