package io.reactorraft.core;

import io.reactorraft.proto.Message;

/**
 * Tracks the promises on which leases are based (thesis §6.4.1). A member that answers a round of heartbeats promises
 * that no later leader commits anything with its vote for a while. It votes all the same, and says what is left of its
 * promise. The winner holds back its first commit for so long. Its voters have a member in common with the quorum of
 * every lease, so all earlier leases are over by then.
 *
 * <p>Promises are too short to be counted in ticks. Their time passes by {@link #pass}.
 */
final class Promises {

    /** A lease has to outlast the time from one heartbeat to the answers to the next. */
    private static final int HEARTBEATS = 2;

    private final long askedNanos;

    /** The longest promise, which a restarted member must assume that it has made. */
    private final long electionTimeoutNanos;

    private boolean keepsLeases;
    private boolean isSuccessor;
    private boolean isInDoubt;
    private long ownNanos;
    private long votersNanos;

    Promises(CoreConfig config) {
        electionTimeoutNanos = config.electionTicks * config.tickNanos;
        askedNanos = Math.min(config.tickNanos * HEARTBEATS * config.heartbeatTicks, electionTimeoutNanos);
        keepsLeases = config.leases;
        isInDoubt = config.mayHavePromised && !config.leases;
        // Before its restart it may have promised, and it does not remember when, or for how long.
        ownNanos = config.leases || config.mayHavePromised ? electionTimeoutNanos : 0;
    }

    boolean areRunning() {
        return ownNanos > 0 || votersNanos > 0;
    }

    void pass(long nanos) {
        ownNanos = Math.max(ownNanos - nanos, 0);
        votersNanos = Math.max(votersNanos - nanos, 0);
    }

    /** From now on; what was promised before holds until its time is over. */
    void keepLeases(boolean keep) {
        keepsLeases = keep;
        isInDoubt &= !keep;
    }

    /** Whether this node asks for promises, and makes them. */
    boolean keepsLeases() {
        return keepsLeases;
    }

    /** The promise that this node asks for as a leader. */
    long askedNanos() {
        return askedNanos;
    }

    /** Promises what the heartbeat asks for, unless a restart could not make up for it. Returns whether it has. */
    boolean make(Message heartbeat) {
        long asked = heartbeat.getPromiseNanos();
        boolean makes = keepsLeases && heartbeat.getHeartbeatRound() != 0 && asked <= electionTimeoutNanos;
        if (makes) {
            ownNanos = Math.max(ownNanos, asked);
        }
        return makes;
    }

    /** What is left of this node's promise, to whichever leader, in whichever term. */
    long ownNanos() {
        return ownNanos;
    }

    /**
     * Whether this node has yet to find out if its group has leases. It then gives no vote: that would hold the winner up for an election
     * timeout, and mostly for nothing.
     */
    boolean isInDoubt() {
        return isInDoubt;
    }

    /** It has turned out that this node promised nothing before its start. */
    void promisedNothing() {
        ownNanos = 0;
        isInDoubt = false;
    }

    /**
     * Notes that this node campaigns. The successor in a handover waits for no promise: its leader has ended its own
     * lease, and has waited for all earlier leases.
     */
    void campaign(boolean asSuccessor) {
        isSuccessor = asSuccessor;
    }

    /** A member has voted for this node. */
    void await(Message vote) {
        votersNanos = Math.max(votersNanos, vote.getPromiseNanos());
    }

    /** How long this node, if it leads, may neither commit nor hand over. */
    long awaitedNanos() {
        return isSuccessor ? 0 : Math.max(ownNanos, votersNanos);
    }
}
