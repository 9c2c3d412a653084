package io.reactorraft.spi;

/**
 * The metrics that a node records. Each metric's {@link Kind} defines how to interpret its values. A gauge that says
 * "whether" is 1 for yes and 0 for no.
 *
 * <p>After a node has stopped, its gauges report that it knows no leader, is not the leader and has no pending
 * requests. Its other gauges keep their last values. The metrics of a peer are forgotten when the peer leaves the
 * group, or when the node of a {@code RaftHost} stops. The metrics of a group are forgotten when the group is deleted
 * from its host.
 */
public enum Metric {
    // The first paragraph of each comment is rendered into the manual's table of meters.

    /** Proposals of this node that were applied. */
    PROPOSALS_APPLIED(Kind.COUNTER),
    /** Proposals that were rejected before they were appended. */
    PROPOSALS_REFUSED(Kind.COUNTER),
    /** Proposals with an unknown outcome, counted on the node that received them from the caller. */
    PROPOSALS_UNKNOWN(Kind.COUNTER),
    /** Proposals of this node that wait for their result. The limit is {@code maxPendingProposals}. */
    PROPOSALS_PENDING(Kind.GAUGE),
    /** The time from subscription to result, for proposals that were applied. */
    PROPOSAL_DURATION(Kind.TIMER),
    /** Reads that are waiting on this node. The limit is {@code maxPendingReads}. */
    READS_PENDING(Kind.GAUGE),
    /** The time from subscription to result, for reads. */
    READ_DURATION(Kind.TIMER),
    /** The time to apply one batch of entries. */
    APPLY_DURATION(Kind.TIMER),
    /** The group's open sessions for retrying commands, not those of locks. The limit is {@code maxSessions}. */
    SESSIONS_OPEN(Kind.GAUGE),
    /** Notifications to subscribers that have been queued since before the previous measurement. */
    SIGNALS_WAITING(Kind.GAUGE),
    /**
     * Times that this node gave up leadership because its disk was full or unresponsive, or its state machine hung or
     * halted.
     */
    HANDOVERS(Kind.COUNTER),
    /** The time from submitting a log append until it completes, including the time in the queue. */
    APPEND_DURATION(Kind.TIMER),
    /** Raft messages from peers that were dropped because the node's input queue was full. */
    INBOX_DROPPED(Kind.COUNTER),
    /** Changes of the leader as this node saw them. */
    LEADER_CHANGES(Kind.COUNTER),
    /** This node's current term. */
    TERM(Kind.GAUGE),
    /** Whether this node is the leader and has caught up. */
    IS_LEADER(Kind.GAUGE),
    /** Whether this node knows a leader. */
    HAS_LEADER(Kind.GAUGE),
    /** The highest index known to be committed. */
    COMMIT_INDEX(Kind.GAUGE),
    /** The highest index that this node has applied. */
    APPLIED_INDEX(Kind.GAUGE),
    /** Whether this node has stopped applying entries, for any reason. */
    APPLIER_HALTED(Kind.GAUGE),
    /** Whether a running call to the state machine has exceeded {@code slowApply}. */
    APPLY_SLOW(Kind.GAUGE),
    /** Whether the disk has not responded for an election timeout. */
    DISK_STALLED(Kind.GAUGE),
    /** Whether the disk has no space for more entries. */
    DISK_FULL(Kind.GAUGE),
    /** The time from capturing a local snapshot until the log has recorded it. */
    SNAPSHOT_SAVE_DURATION(Kind.TIMER),
    /** Local snapshots that failed. The node retries after {@code snapshotPause}. */
    SNAPSHOT_SAVE_FAILURES(Kind.COUNTER),
    /** The time to send a snapshot to a peer, until the peer has made it durable. */
    SNAPSHOT_SEND_DURATION(Kind.TIMER),
    /** Snapshot transfers to the peer that failed. The leader repeats them. */
    SNAPSHOT_SEND_FAILURES(Kind.COUNTER),
    /** Snapshots from other members that this node failed to receive. */
    SNAPSHOT_RECEIVE_FAILURES(Kind.COUNTER),
    /** The time to restore this node's state from a leader's snapshot. */
    SNAPSHOT_RESTORE_DURATION(Kind.TIMER),
    /** The duration of an fsync of the log. */
    LOG_SYNC_DURATION(Kind.TIMER),
    /** The time to read the whole log when it is opened. */
    LOG_READ_BACK_DURATION(Kind.TIMER),
    /** The size of the log on disk, in bytes. */
    LOG_BYTES(Kind.GAUGE),
    /** Bytes of a group's newest entries that the log keeps in memory. */
    LOG_CACHE_BYTES(Kind.GAUGE),
    /** The number of entries by which the peer is behind. It is 0 on a node that is not the leader. */
    PEER_LAG(Kind.GAUGE),
    /** Whether the peer is connected. */
    PEER_UP(Kind.GAUGE),
    /**
     * The round-trip time of the probes that are sent to the peer.
     *
     * <p>If the process runs more than ten groups, an idle group records only every eighth measurement.
     */
    PEER_ROUND_TRIP(Kind.TIMER),
    /**
     * How far the peer's clock is ahead of this node's. The value is negative if it is behind.
     *
     * <p>The node records this value in milliseconds.
     */
    PEER_CLOCK_SKEW(Kind.GAUGE),
    /** Appends to the peer that were dropped because their queue was full or there was no connection. */
    PEER_DROPPED_APPENDS(Kind.COUNTER),
    /**
     * Heartbeats, votes, responses and reads to the peer that were dropped because of a full queue or a missing
     * connection.
     */
    PEER_DROPPED_CONTROL(Kind.COUNTER),
    /** Snapshots that the transport failed to deliver to the peer. */
    PEER_DROPPED_SNAPSHOTS(Kind.COUNTER),
    /** With discovery: groups that this instance bootstrapped without a state. */
    BOOTSTRAPS_EMPTY(Kind.COUNTER),
    /** With discovery: groups that this instance bootstrapped from its copy of an earlier group's state. */
    BOOTSTRAPS_FROM_SURVIVOR(Kind.COUNTER),
    /** With discovery: times that this instance left a group while its process kept running. */
    MEMBERSHIPS_ENDED(Kind.COUNTER),
    /** With discovery: times that this instance saved its state to a file because its next group did not have it. */
    STATES_SAVED(Kind.COUNTER),
    /** With a database: groups that this instance bootstrapped from the saved state. */
    BOOTSTRAPS_FROM_SAVED(Kind.COUNTER),
    /** With a database: whether this instance's group holds the lease that lets it serve requests. */
    STORE_LEASE_HELD(Kind.GAUGE),
    /** With a database: the size of the saved snapshot. */
    STORE_STATE_BYTES(Kind.GAUGE),
    /** With a database: the duration of this instance's calls that got a response. */
    STORE_CALL_DURATION(Kind.TIMER),
    /** With a database: this instance's calls that failed, or got no response within 3 s. */
    STORE_CALL_FAILURES(Kind.COUNTER),
    /** Open subscriptions to committed commands and to watches. */
    STREAMS_OPEN(Kind.GAUGE),
    /**
     * The number of applied entries by which the slowest stream of commands or watch is behind.
     *
     * <p>The entries are counted from the next undelivered command. A stream that is cancelled while it is behind is
     * included for another 30 s, so that a subscriber that keeps failing and resubscribing remains visible.
     */
    STREAMS_LAG(Kind.GAUGE),
    /** Whether this node raises the alarm that a member cannot catch up. */
    MEMBER_BEHIND(Kind.GAUGE),
    /** Whether the disk has too little space for a second copy of the on-disk state. */
    NO_ROOM_FOR_COPY(Kind.GAUGE),
    /** Whether this node of a {@code RaftHost} sleeps. It stays asleep through lone writes and reads. */
    ASLEEP(Kind.GAUGE);

    private final Kind kind;

    Metric(Kind kind) {
        this.kind = kind;
    }

    /** Returns how to interpret this metric's values. */
    public Kind kind() {
        return kind;
    }

    /** The type of a metric. */
    public enum Kind {
        /** Values are added up. */
        COUNTER,
        /** Each value replaces the previous value. */
        GAUGE,
        /** Values are durations in nanoseconds. */
        TIMER
    }
}
