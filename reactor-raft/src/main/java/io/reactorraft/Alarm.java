package io.reactorraft;

import io.reactorraft.evolution.HashedState;

/**
 * A problem on a node that needs an operator's attention. The alarm stays active until the problem is resolved.
 *
 * @param message a description of the problem and how to fix it
 */
public record Alarm(Kind kind, String message) {

    /** The kind of problem that an alarm reports. */
    public enum Kind {
        /**
         * No log append has completed for an election timeout. The node cannot be the leader until the disk responds.
         * On a stopped node, this alarm means that the log is still being closed.
         */
        DISK_STALLED,
        /**
         * The disk is full, so the node accepts no proposals and cannot be the leader. Also raised if the group cannot commit entries
         * because the disks of other members are full.
         */
        DISK_FULL,
        /**
         * The state machine failed on an entry or diverged ({@link #OUTCOME_DIFFERS}). This node applies no more
         * entries, but still takes part in Raft.
         */
        APPLIER_HALTED,
        /**
         * A call to the state machine has exceeded {@link RaftConfig#slowApply}, and nothing else is applied until it
         * returns. On a stopped node, this alarm means that such a call is still running.
         */
        SLOW_APPLY,
        /**
         * This node cannot take snapshots, so its log grows until the disk is full.
         *
         * <p>With a {@link DiskStateMachine}, the failure may affect only the full copy that is made for a follower. In
         * that case, the log is still compacted.
         */
        SNAPSHOTS_FAIL,
        /** A member cannot catch up. The leader raises this alarm, and so does the member if it knows the cause. */
        MEMBER_BEHIND,
        /** A subscriber is blocking the thread on which the node signals its subscribers, which delays the other subscribers. */
        SUBSCRIBER_BLOCKS,
        /**
         * Two groups are running under the same name: a member rejects this node although this node has a leader.
         *
         * <p>A single-member group shuts itself down if it finds that a node in its initial member list belongs to
         * another group. An operator must then decide whose data to keep.
         */
        TWO_GROUPS,
        /**
         * The group is not bootstrapped yet, or this instance has not found it. The message says who is missing.
         *
         * <p>Members do not bootstrap a group if each lists only itself as an initial member, and has the others in its
         * join addresses. A member that lists only itself also waits if a join address leads back to the member under a
         * different name. That address could be a load balancer in front of several such members, which would each
         * bootstrap a separate group.
         */
        NOT_FOUNDED,
        /** Two processes run as the same member, each with a copy of its data directory. */
        CLONED_DISK,
        /** A member has lost entries that it had acknowledged. */
        LOST_ENTRIES,
        /**
         * Two members have acknowledged different writes, because a data directory was restored from an older copy, or
         * cloned.
         */
        TWO_HISTORIES,
        /** The timestamps of log entries are over a minute ahead of most voters' clocks, and do not advance until the clocks catch up. */
        TIME_AHEAD,
        /**
         * An operator made the group {@linkplain RaftNode#skip(long) skip} an entry that this member had applied and
         * may have acknowledged. The alarm stays active until the node terminates.
         *
         * <p>A crash clears the alarm too, so the member also logs it as an error.
         */
        WRITE_UNDONE,
        /** With discovery: the lookup of the instance list fails, or the list does not contain this instance. */
        NOT_LISTED,
        /** With discovery: the group has no leader and is waiting for listed voters that do not respond. */
        NO_MAJORITY,
        /** With discovery: applications with different names share the group without an explicit cluster id. */
        MIXED_APPLICATIONS,
        /** With fixed members: no leader has been known for a long time. The node may have been removed unnoticed. */
        NO_LEADER,
        /**
         * With discovery through a database: the group is not renewing its lease there, or this instance cannot reach the database. Locks
         * and jobs stop.
         */
        NO_LEASE,
        /**
         * Writes or snapshots cannot be stored in the discovery database. With any discovery, also raised if a
         * member whose state machine has failed cannot rebuild its state.
         */
        STATE_NOT_SAVED,
        /**
         * The group's record or saved state in the discovery database is corrupt, was written by a newer version, or cannot be replayed. The data is not
         * overwritten, and no group starts.
         */
        STORE_UNREADABLE,
        /**
         * The group's record in the discovery database was deleted or replaced by an older record. Two groups may have run concurrently,
         * and a job's firing may run twice.
         */
        STORE_TURNED_BACK,
        /**
         * A log that several groups share cannot shrink, because the group named in the message has no node or takes no
         * snapshots.
         *
         * <p>The server runs only one group, so it raises this alarm only if another program created its data
         * directory.
         */
        LOG_HELD,
        /**
         * This member has accepted a command that the group rejected, or the other way round. It also raises {@link #APPLIER_HALTED},
         * unless {@link RaftConfig#haltOnOtherOutcome} is off.
         */
        OUTCOME_DIFFERS,
        /**
         * The {@linkplain HashedState hash} of this member's state differs from the leader's. Either of the two may be
         * wrong, so no member halts. The usual causes are a clock, a random number or a change in place in {@code
         * apply}, and an incomplete snapshot.
         *
         * <p>The alarm ends when a later hash equals the leader's.
         */
        STATE_DIFFERS,
        /**
         * The disk has too little space for a second copy of the files of a {@link DiskStateMachine}, so this member could not catch up
         * from a snapshot.
         */
        NO_ROOM_FOR_COPY
    }
}
