package io.reactorraft.spi;

/** The metrics that a node records. Each metric's {@link Kind} defines how to interpret its values. */
public enum Metric {
    /** Proposals that were applied. */
    PROPOSALS_APPLIED(Kind.COUNTER),
    /** Proposals that were rejected before they were appended. */
    PROPOSALS_REFUSED(Kind.COUNTER),
    /** Proposals that failed with an unknown outcome. */
    PROPOSALS_UNKNOWN(Kind.COUNTER),
    /** Proposals of this node that wait for their result. */
    PROPOSALS_PENDING(Kind.GAUGE),
    /** The time from subscription to result, for proposals that were applied. */
    PROPOSAL_DURATION(Kind.TIMER),
    /** Reads on this node that are waiting to learn which log index they must see (the read index). */
    READS_PENDING(Kind.GAUGE),
    /** The time from subscription to result, for reads. */
    READ_DURATION(Kind.TIMER),
    /** The time to apply one batch of entries. */
    APPLY_DURATION(Kind.TIMER),
    /** Open sessions for retrying commands, as of this node's last applied entry. */
    SESSIONS_OPEN(Kind.GAUGE),
    /** Signals that are queued for delivery to subscribers. */
    SIGNALS_WAITING(Kind.GAUGE),
    /** Times that this node handed leadership over because its disk or state machine hung. */
    HANDOVERS(Kind.COUNTER),
    /** The time from submitting a log append until it completes. */
    APPEND_DURATION(Kind.TIMER),
    /** Raft messages from peers that were dropped because the node's input queue was full. */
    INBOX_DROPPED(Kind.COUNTER),
    /** Changes of the leader as this node saw them. */
    LEADER_CHANGES(Kind.COUNTER),
    /** This node's current term. */
    TERM(Kind.GAUGE),
    /** 1 if this node is the leader and has caught up, otherwise 0. */
    IS_LEADER(Kind.GAUGE),
    /** 1 if this node knows a leader, otherwise 0. */
    HAS_LEADER(Kind.GAUGE),
    /** The highest index known to be committed. */
    COMMIT_INDEX(Kind.GAUGE),
    /** The highest index that this node has applied. */
    APPLIED_INDEX(Kind.GAUGE),
    /** 1 if this node has stopped applying entries for any reason, otherwise 0. */
    APPLIER_HALTED(Kind.GAUGE),
    /** 1 if a running call to the state machine has exceeded the slow-apply threshold, otherwise 0. */
    APPLY_SLOW(Kind.GAUGE),
    /** 1 if the disk has not responded for an election timeout, otherwise 0. */
    DISK_STALLED(Kind.GAUGE),
    /** 1 if the disk has no space for more entries, otherwise 0. */
    DISK_FULL(Kind.GAUGE),
    /** The time from capturing a local snapshot until the log has recorded it. */
    SNAPSHOT_SAVE_DURATION(Kind.TIMER),
    /** Local snapshots that failed. */
    SNAPSHOT_SAVE_FAILURES(Kind.COUNTER),
    /** The time to send a snapshot to a peer, until the peer has made it durable. */
    SNAPSHOT_SEND_DURATION(Kind.TIMER),
    /** Snapshot transfers to the peer that failed. */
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
    /** The number of entries by which the peer is behind the leader. Only the leader reports it. */
    PEER_LAG(Kind.GAUGE),
    /** 1 if the peer is connected, otherwise 0. */
    PEER_UP(Kind.GAUGE),
    /** The round-trip time of the probes that are sent to the peer. */
    PEER_ROUND_TRIP(Kind.TIMER),
    /** How many milliseconds the peer's wall clock is ahead of this node's. Negative if it is behind. */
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
    /** With discovery through a database: groups that this instance bootstrapped from the saved state. */
    BOOTSTRAPS_FROM_SAVED(Kind.COUNTER),
    /**
     * With discovery through a database: 1 while this instance's group holds the database lease that lets it serve requests, otherwise 0.
     */
    STORE_LEASE_HELD(Kind.GAUGE),
    /** With discovery through a database: how many milliseconds the group has had unsaved changes. */
    STORE_UNSAVED_AGE(Kind.GAUGE),
    /** With discovery through a database: the size of the saved state, in bytes. */
    STORE_STATE_BYTES(Kind.GAUGE),
    /** With discovery through a database: the duration of this instance's calls to which the database responded. */
    STORE_CALL_DURATION(Kind.TIMER),
    /** With discovery through a database: this instance's database calls that failed or timed out. */
    STORE_CALL_FAILURES(Kind.COUNTER),
    /** Open subscriptions to committed commands and to watches. */
    STREAMS_OPEN(Kind.GAUGE),
    /**
     * The number of applied entries by which the slowest subscription to committed commands is behind, counted from its
     * next command. A cancelled subscription is included for another 30 s.
     */
    STREAMS_LAG(Kind.GAUGE),
    /** 1 while this node raises the alarm that a member cannot catch up, otherwise 0. */
    MEMBER_BEHIND(Kind.GAUGE),
    /**
     * 1 while this node raises the alarm that its disk has too little space for a second copy of the on-disk state,
     * otherwise 0.
     */
    NO_ROOM_FOR_COPY(Kind.GAUGE),
    /** In a process with many groups: 1 while this node has paused its timers because its group is idle, otherwise 0. */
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
