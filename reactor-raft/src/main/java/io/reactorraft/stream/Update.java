package io.reactorraft.stream;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * An element of {@code RaftNode.follow}: the whole state, or the next command.
 *
 * @param <S> what the query returns
 * @param <C> commands
 */
public sealed interface Update<S extends @Nullable Object, C> {

    /** Returns the position from which to resume after this update, on any member. */
    Position position();

    /** The state at this position. It replaces everything that the subscriber has derived so far. */
    record Reset<S extends @Nullable Object, C>(Position position, S state) implements Update<S, C> {}

    /**
     * The next command that took effect.
     *
     * @param time the timestamp of the command's log entry, as in {@code Committed}
     * @param version the state machine version under which the command was applied
     */
    record Next<S extends @Nullable Object, C>(Position position, C command, Instant time, int version)
            implements Update<S, C> {

        /** Returns the command's simple class name. In JSON, browsers can use this {@code type} to identify it. */
        public String getType() {
            return command.getClass().getSimpleName();
        }
    }
}
