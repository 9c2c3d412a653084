package io.reactorraft.internal.groupstore;

import io.reactorraft.internal.directory.Origins;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.proto.StatePosition;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * Compares the positions of states, also across the successive groups of one record. An index alone is meaningful only
 * within one group. So a position is ordered by the first term of its group, which rises with each takeover, and then
 * by its index. The order decides which state is saved, loaded or removed, and which instance should begin the next
 * group.
 */
public final class StatePositions {

    private static final Comparator<StatePosition> ORDER =
            Comparator.comparingLong(StatePosition::getFirstTerm).thenComparingLong(StatePosition::getIndex);

    private StatePositions() {}

    public static StatePosition of(long firstTerm, long index) {
        return StatePosition.newBuilder()
                .setFirstTerm(firstTerm)
                .setIndex(index)
                .build();
    }

    /** Returns the position of this state. Null means that there is no state, and gives the lowest position. */
    public static StatePosition of(@Nullable AppliedView state) {
        return state == null ? of(0, 0) : of(Origins.of(state.roster()).getFirstTerm(), state.index());
    }

    public static boolean isNewer(StatePosition one, StatePosition other) {
        return ORDER.compare(one, other) > 0;
    }
}
