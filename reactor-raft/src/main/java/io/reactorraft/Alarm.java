package io.reactorraft;

import io.reactorraft.evolution.HashedState;

/**
 * A problem of a node that an operator should know of. It lasts as long as the problem does.
 *
 * @param message what is wrong, and what to do
 */
public record Alarm(Kind kind, String message) {

    /** The kind of problem that an alarm reports. */
    public enum Kind {
        /**
         * No append was completed for an election timeout. The node does not lead until the disk answers. After a stop: the log that the
         * stop has left behind is not closed yet.
         */
        DISK_STALLED,
        /** The disk is full, so the node takes no proposals and does not lead. Or the group cannot commit, since other disks are full. */
        DISK_FULL,
        /** The state machine has failed on an entry, or see {@link #OUTCOME_DIFFERS}. Nothing more is applied here, while Raft goes on. */
        APPLIER_HALTED,
        /**
         * The state machine has not returned for longer than {@link RaftConfig#slowApply}. Nothing else is applied
         * meanwhile. After a stop: the call that the stop has left behind is not over.
         */
        SLOW_APPLY,
        /** No snapshot can be taken here, so the log grows until the disk is full, or no entry can be skipped. */
        SNAPSHOTS_FAIL,
        /** A member cannot be brought up to date. Its leader says so, and the member too if it knows why. */
        MEMBER_BEHIND,
        /** A subscriber blocks the thread that signals, and other subscribers wait. */
        SUBSCRIBER_BLOCKS,
        /** A member refuses this node, although the node has a leader: two groups run under one name. */
        TWO_GROUPS,
        /** The group is not bootstrapped yet, or this instance has not found it. The message names those that it waits for. */
        NOT_FOUNDED,
        /** Two processes run as the same member, each with a copy of its data directory. */
        CLONED_DISK,
        /** A member has lost entries that it had acknowledged. */
        LOST_ENTRIES,
        /** Two members have acknowledged different writes: a data directory was put back from an older copy, or cloned. */
        TWO_HISTORIES,
        /** The log's time is more than a minute ahead of most voters' clocks, and stands still until they reach it. */
        TIME_AHEAD,
        /** The group has skipped an entry that this member had applied, and may have acknowledged. It lasts until the node ends. */
        WRITE_UNDONE,
        /** With discovery: the list cannot be looked up, or does not name this instance. */
        NOT_LISTED,
        /** With discovery: the group has no leader, and waits for voters that are listed and do not answer. */
        NO_MAJORITY,
        /** With discovery: applications of different names share the group, and no cluster id says that they are meant to. */
        MIXED_APPLICATIONS,
        /** With fixed members: the node has known no leader for long. It may have been removed while no member could tell it. */
        NO_LEADER,
        /** With a store: the group's lease is not renewed, or this instance cannot reach the store. Locks and jobs stop. */
        NO_LEASE,
        /** With a store: the state cannot be saved, or will soon be too large for that. With any discovery: a halted member cannot rebuild its state. */
        STATE_NOT_SAVED,
        /** With a store: the record or the saved state is damaged, or of a later program. It is not overwritten, and no group begins. */
        STORE_UNREADABLE,
        /** With a store: the record was deleted or replaced by an older one. Two groups may have run, and a firing may be repeated. */
        STORE_TURNED_BACK,
        /** A group keeps a shared log from shrinking: it has no node, or its node takes no snapshot. The message names the group. */
        LOG_HELD,
        /**
         * This member has accepted a command that the group rejected, or the other way round. It also raises {@link #APPLIER_HALTED},
         * unless {@link RaftConfig#haltOnOtherOutcome} is off.
         */
        OUTCOME_DIFFERS,
        /** The {@linkplain HashedState hash} of this member's state differs from the leader's. Either of the two may be wrong. */
        STATE_DIFFERS,
        /** This node has proposed a command with a property that a member of another release drops. See {@link io.reactorraft.codec.EvolvingCodec#isStrict}. */
        PROPERTY_DROPPED,
        /** The disk has too little room to receive this group's store again, so this member could not catch up by a copy. */
        NO_ROOM_FOR_COPY
    }
}
