package io.reactorraft;

import org.jspecify.annotations.Nullable;

/**
 * The leader and the term, as one node sees them.
 *
 * <p>The term is a fencing token: it never falls, and no two leaders share one. A leader that changes anything outside
 * the group should hand the term along, so that the other side can refuse an older one. With a {@link Discovery}, each group begins at
 * the milliseconds of the clock, so terms rise from group to group.
 *
 * @param term the node's current term
 * @param role this node's own role
 * @param leaderId the member that this node believes to lead; null if none is known
 */
public record Leadership(
        String groupId, long term, Role role, @Nullable String leaderId) {

    /** Whether this node leads and is caught up. */
    public boolean leading() {
        return role == Role.LEADER;
    }
}
