package io.reactorraft.internal.groupstore;

import io.reactorraft.internal.directory.Origins;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.proto.StatePosition;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/** Orders the states of all groups that a record has seen. */
public final class Positions {

    private static final Comparator<StatePosition> ORDER =
            Comparator.comparingLong(StatePosition::getFirstTerm).thenComparingLong(StatePosition::getIndex);

    private Positions() {}

    public static StatePosition of(long firstTerm, long index) {
        return StatePosition.newBuilder()
                .setFirstTerm(firstTerm)
                .setIndex(index)
                .build();
    }

    /** No state is older than every state. */
    public static StatePosition of(@Nullable AppliedView state) {
        return state == null ? of(0, 0) : of(Origins.of(state.roster()).getFirstTerm(), state.index());
    }

    public static boolean isNewer(StatePosition one, StatePosition other) {
        return ORDER.compare(one, other) > 0;
    }
}
