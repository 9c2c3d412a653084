package io.reactorraft.core;

import io.reactorraft.proto.Message;
import java.util.Collection;

/**
 * The state and behaviour of a node in one role: follower, candidate or leader (§5.1). A role holds only the data that
 * it needs, and is replaced whole. So nothing that one role has learnt can leak into the next role.
 */
sealed interface RoleState permits Follower, Candidate, Leader {

    RaftRole name();

    /** The member that this node takes for the leader, or {@link NodeState#NOBODY}. */
    String leaderId();

    /** The time until {@link #timedOut}. */
    Countdown timer();

    /** The node has just taken this role. */
    default void begin() {}

    /** The timer has run out. Returns the next role, which may be this one. */
    RoleState timedOut();

    /** Whether a leader has shown within the shortest election timeout that it lives. */
    boolean knowsOfFreshLeader();

    /** See {@link RawNode#restTicks}. */
    int restTicks();

    /** See {@link RawNode#isAtRest}. */
    default boolean isAtRest(Collection<String> absent) {
        return false;
    }

    /** See {@link RawNode#fallAsleep}. */
    default void fallAsleep() {
        timer().restart();
    }

    /** Takes a proposal of this node, or one that a peer has forwarded. */
    StepOutcome propose(Message proposal);

    /** Takes a request for a read index, of this node or of a peer. */
    StepOutcome read(Message request);

    /** Takes a request to hand leadership over. Its {@code from} names the successor. */
    void handOver(Message request);
}
