package io.reactorraft;

import org.jspecify.annotations.Nullable;

/**
 * One node's view of the current leader and term.
 *
 * <p>The term is a fencing token: it never decreases, and no two leaders have the same term. A leader that changes an
 * external system should pass the term to it, so that the system can reject older terms. With a {@link Discovery}, a
 * new group's first term is the current time in milliseconds, so terms also increase from one group to the next.
 *
 * @param term the node's current term
 * @param role this node's role
 * @param leaderId the id of the member that this node considers the leader, or null if no leader is known
 */
public record Leadership(
        String groupId, long term, Role role, @Nullable String leaderId) {

    /** Returns whether this node is the leader and has applied everything that earlier leaders committed. */
    public boolean leading() {
        return role == Role.LEADER;
    }
}
