package io.reactorraft.internal.request;

import io.reactorraft.RaftException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Why a proposal must not go on now.
 *
 * @param error what the proposal is told once it waits no longer
 */
public record Objection(Patience patience, Supplier<? extends RaftException> error) {
    /** How long the proposal waits for the objection to pass. */
    public enum Patience {
        NONE,
        /** Two election timeouts, in which a group settles unless somebody has to act. */
        ELECTION,
        /** Until the proposal's own time limit, because this node is working on it. */
        TIME_LIMIT
    }

    /** Null if the error is. */
    public static @Nullable Objection refuse(@Nullable RaftException error) {
        return error == null ? null : new Objection(Patience.NONE, () -> error);
    }

    public static Objection waitForGroup(Supplier<? extends RaftException> error) {
        return new Objection(Patience.ELECTION, error);
    }

    public static Objection waitForWork(Supplier<? extends RaftException> error) {
        return new Objection(Patience.TIME_LIMIT, error);
    }
}
