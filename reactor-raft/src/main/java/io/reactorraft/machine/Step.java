package io.reactorraft.machine;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of applying one command in a {@link PureMachine}.
 *
 * @param state the state after the command
 * @param result the result that the command's proposer receives
 */
public record Step<S, R extends @Nullable Object>(S state, R result) {
    public Step {
        Objects.requireNonNull(state, "the state of a step must not be null");
    }
}
