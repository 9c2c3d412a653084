package io.reactorraft.core;

import io.reactorraft.proto.HardState;

/** Who this node is, in which term, and whom it follows (figure 2, "State"). Changed by {@link RaftCore} alone. */
final class NodeState {

    /** Nobody: no vote, no leader. */
    static final String NOBODY = "";

    private final String id;
    private long term;
    private String vote;
    private String leaderId = NOBODY;
    private String firstLeader = NOBODY; // that was heard in this term
    private boolean doubtsLeaders;
    private boolean leaderHeard;
    private RaftRole role = RaftRole.FOLLOWER;

    NodeState(String id, HardState hardState) {
        this.id = id;
        this.term = hardState.getTerm();
        this.vote = hardState.getVote();
    }

    String id() {
        return id;
    }

    boolean isSelf(String other) {
        return id.equals(other);
    }

    long term() {
        return term;
    }

    /** "currentTerm ... increases monotonically"; a new one begins without a vote (figure 2). */
    void term(long newTerm) {
        if (newTerm < term) {
            throw new BrokenInvariantException("term would go back from " + term + " to " + newTerm);
        }
        if (newTerm != term) {
            term = newTerm;
            vote = NOBODY;
            firstLeader = NOBODY;
        }
    }

    String vote() {
        return vote;
    }

    void vote(String candidate) {
        vote = candidate;
    }

    String leaderId() {
        return leaderId;
    }

    void leaderId(String leader) {
        leaderHeard = !leader.isEmpty();
        leaderId = doubtsLeaders && !isSelf(leader) ? NOBODY : leader;
    }

    /**
     * Whether it is the first one that was heard to lead this term. "At most one leader can be elected in a given term" (figure 3), unless
     * a disk was put back and forgot a vote. Then the second one must not replace what the first one has counted.
     */
    boolean isFirstLeader(String leader) {
        firstLeader = firstLeader.isEmpty() ? leader : firstLeader;
        return firstLeader.equals(leader);
    }

    /** A leader has another history. From now on this node has none but one that is known to share its own. */
    void doubtLeaders() {
        doubtsLeaders = true;
        leaderId = NOBODY;
    }

    /** The leader has all that this node has committed. */
    void trustLeader(String leader) {
        doubtsLeaders = false;
        leaderId(leader);
    }

    /** Whether somebody leads this term whom this node does not follow. */
    boolean refusesLeader() {
        return leaderHeard && !hasLeader();
    }

    /**
     * Whether this node has committed what its group lacks. It is known until a leader turns out to share the history, or this node
     * is elected.
     */
    boolean isKeptApart() {
        return doubtsLeaders;
    }

    boolean hasLeader() {
        return !leaderId.isEmpty();
    }

    RaftRole role() {
        return role;
    }

    void role(RaftRole newRole) {
        role = newRole;
        doubtsLeaders &= !isLeader(); // a node that was elected has the history of those who voted
    }

    boolean isLeader() {
        return role == RaftRole.LEADER;
    }
}
