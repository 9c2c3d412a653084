package io.reactorraft.machine;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link PureMachine} makes of one command.
 *
 * @param state the state after the command
 * @param result the answer for whoever proposed the command
 */
public record Step<S, R extends @Nullable Object>(S state, R result) {
    public Step {
        Objects.requireNonNull(state, "the state of a step must not be null");
    }
}
