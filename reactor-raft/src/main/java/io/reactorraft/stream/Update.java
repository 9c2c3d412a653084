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

    /** Where to continue after this update, on any member. */
    Position position();

    /** The state at this position. It replaces everything that the subscriber has derived so far. */
    record Reset<S extends @Nullable Object, C>(Position position, S state) implements Update<S, C> {}

    /**
     * The next command that took effect.
     *
     * @param time as in {@code Committed}
     * @param version as in {@code Committed}
     */
    record Next<S extends @Nullable Object, C>(Position position, C command, Instant time, int version)
            implements Update<S, C> {

        /** The simple name of the command's class. JSON shows it as {@code type}, so a browser can tell commands of a sealed type apart. */
        public String getType() {
            return command.getClass().getSimpleName();
        }
    }
}
