package io.reactorraft.coordination.internal.state;

import io.reactorraft.coordination.internal.store.Change;
import io.reactorraft.coordination.internal.store.SortedTree;
import java.util.List;

/**
 * A listener for the changes that one replica applies. Called on the apply thread, which must not wait: hand over and
 * return.
 *
 * <p>After a snapshot was loaded, only {@link #replaced} is called, since nobody knows what happened meanwhile.
 */
public interface StateListener {

    /** A request that had waited has its name now. */
    default void granted(LockTable.Request request, long fence) {}

    /** A request is over, whether it had its name or waited for it. */
    default void closed(LockTable.Request request) {}

    /** A session has ended, and all that it had was given to others. */
    default void ended(long session) {}

    /** Who leads, or the instances, may have changed. */
    default void changed() {}

    /** A job has changed, and its owner may not know. */
    default void jobChanged(String id) {}

    /** Entries of maps were set or removed together. Each key begins with the prefix of its map. */
    default void entriesChanged(List<Change> changes, SortedTree after) {}

    /** An entry of the tables was applied, even if it has changed no row. */
    default void rowsChanged(RowUpdate update) {}

    /** The group has begun anew with these rows, so changes that were seen before may be lost. */
    default void rowsReplaced(RowSnapshot rows) {}

    /** The whole state is another one, or the listener has just begun to listen. The state may be older than the group's last answer. */
    default void replaced(CoordinationState state) {}

    /** Whether the state shows that the session has ended. A state from before the session was opened shows nothing. */
    static boolean hasEnded(long session, CoordinationState state) {
        return session <= state.numbers().latest() && !state.sessions().containsKey(session);
    }
}
