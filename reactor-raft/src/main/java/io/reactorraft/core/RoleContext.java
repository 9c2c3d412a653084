package io.reactorraft.core;

import java.util.SplittableRandom;

/**
 * The parts of the core that stay when the node changes its role. A {@link RoleState} works on these parts, and keeps
 * everything else to itself.
 *
 * @param timeouts the source of election timeouts
 * @param marks the source of the marks of leaderships, see {@link TermStarts}
 */
record RoleContext(
        CoreConfig config,
        NodeState node,
        RaftLog log,
        Outbox outbox,
        Promises promises,
        OtherHistories histories,
        SplittableRandom timeouts,
        SplittableRandom marks) {

    static RoleContext of(CoreConfig config, NodeState node, RaftLog log) {
        return new RoleContext(
                config,
                node,
                log,
                new Outbox(config.groupId, node),
                new Promises(config),
                new OtherHistories(node, log),
                new SplittableRandom(config.seed),
                new SplittableRandom(~config.seed));
    }

    /** Whether the log and the lease let the node rest. A lease needs every heartbeat. */
    boolean mayRest() {
        return log.commit() == log.lastIndex() && !promises.keepsLeases();
    }

    /** Members wait for different times, so that they seldom stand at the same moment and split the votes (§5.2). */
    Countdown newElectionTimer() {
        return new Countdown(config.electionTicks + timeouts.nextInt(config.electionTicks));
    }
}
