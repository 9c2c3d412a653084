package io.reactorraft.core;

/**
 * The rounds of heartbeats of a leader, as far as its lease rests on them (thesis §6.4.1); see {@link LeaseRounds}.
 *
 * <p>It stays safe while the configuration changes: a quorum of the configuration in force has a member in common with every quorum
 * of the next one, and this leader proposes none after that before the next one is in force here. So a round counts only while the
 * voters in force have confirmed it, and a member that is added counts from the first round it answers.
 */
final class LeaderLease {

    private final Promises promises;
    private final NodeState node;
    private final RaftLog log;
    private final Followers followers;
    private long begun;
    private boolean ended;

    LeaderLease(Promises promises, NodeState node, RaftLog log, Followers followers) {
        this.promises = promises;
        this.node = node;
        this.log = log;
        this.followers = followers;
    }

    /** Heartbeats are about to leave; the number they carry. */
    long beginRound() {
        return promises.keepsLeases() ? ++begun : 0;
    }

    /** A member has answered a heartbeat of this round. */
    void heartbeatAnswered(Progress progress, long round) {
        // A round that was not begun yet is nobody's to answer.
        if (round > progress.confirmedRound && round <= begun) {
            progress.confirmedRound = round;
        }
    }

    /** In this term nobody can be relied on any more: somebody was told to campaign. */
    void end() {
        ended = true;
    }

    LeaseRounds rounds() {
        if (!promises.keepsLeases() || ended) {
            return LeaseRounds.NONE;
        }
        // Before its first commit, a leader's commit index may lag (§8), so it has no lease.
        // The rounds that it has begun are reported all the same, so that their time is noted.
        if (!log.matches(log.commit(), node.term())) {
            return new LeaseRounds(begun, 0, false);
        }
        long confirmed = followers.confirmedBy(node.quorum(), member -> member.confirmedRound, begun);
        return new LeaseRounds(begun, confirmed, node.needsNobody());
    }
}
