package io.reactorraft;

import io.reactorraft.evolution.VersionedCommands;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The status of a node. All fields were captured at the same moment.
 *
 * @param firstIndex the lowest index in the log
 * @param lastIndex the highest index in the log, whether or not it is durable
 * @param lastTerm the term of the entry at {@code lastIndex}, or 0 if there is none. Of two logs, the one with the higher last term is more
 *     up to date, and with equal terms the longer one. The current term says nothing about that
 * @param commitIndex the highest index that is known to be committed
 * @param appliedIndex the highest applied index, which is at most {@code commitIndex}
 * @param peers all members, including this node. Refreshed when the leadership or the members change, and otherwise about once per election
 *     timeout. While an idle group of a {@link RaftHost} sleeps (sends no heartbeats), round-trip times and clock skews are refreshed once
 *     a minute
 * @param alarms the problems that need an operator's attention
 * @param timers the running timers, which pause while a group sleeps, or null before the node starts
 * @param parts the additional state machines that the group has or that this node was built with, by name
 * @param rules the version of the main state machine that the group currently uses, and the latest that this node supports
 * @param catchUps the members that this leader is bringing up to date, or this member while it receives a snapshot
 * @param takenNanos the {@link System#nanoTime} at which the status was captured. A node refreshes its status at least
 *     three times per election timeout
 */
public record RaftStatus(
        Leadership leadership,
        long firstIndex,
        long lastIndex,
        long lastTerm,
        long commitIndex,
        long appliedIndex,
        List<Peer> peers,
        List<Alarm> alarms,
        @Nullable Timers timers,
        List<Part> parts,
        Rules rules,
        List<CatchUp> catchUps,
        long takenNanos) {

    /**
     * The time remaining on this node's timers, accurate to one heartbeat interval, or three while the node is idle.
     *
     * @param election the time until the node starts an election unless it hears from a leader. On the leader, the time
     *     until it checks that it can still reach a quorum
     * @param heartbeat the time until the next heartbeat, or null if this node is not the leader
     */
    public record Timers(Duration election, @Nullable Duration heartbeat) {}

    /**
     * The status of an additional state machine ({@link RaftNodeBuilder#part}).
     *
     * @param version the part's version that the group currently uses, or 0 if the group has not activated the part
     * @param heldUpBy the ids of the members that prevent an upgrade to the version that this node wants, because they
     *     do not support it or are unreachable
     */
    public record Part(String name, int version, List<String> heldUpBy) {}

    /**
     * The version status of the node's main state machine ({@link StateMachine#version}).
     *
     * @param version the version that the group uses to apply commands, as of this node's last applied entry, or 0 while the node is
     *     starting or searching for its group. A program that supports only earlier versions can no longer be a member
     * @param latestVersion the latest version that this node supports, or 0 if it has no state machine or
     *     {@code version} is 0
     * @param heldUpBy the ids of the members that prevent an upgrade to the latest version, because they do not support
     *     it or are unreachable. With {@link VersionedCommands}, the group may stay at an earlier version even if this
     *     list is empty
     */
    public record Rules(int version, int latestVersion, List<String> heldUpBy) {
        /** The value for a node that has not read its log yet. */
        public static final Rules UNKNOWN = new Rules(0, 0, List.of());
    }

    /**
     * The progress of a member that is catching up with the leader.
     *
     * <p>A member can also be {@code WAITING} because the leader is low on disk space. A member that is
     * {@code RESTORING} already accepts log entries, so the leader may no longer list it. If the leader's count for
     * {@code REPLICATING} grows during the restore, the member may have no space for more entries until the restore has
     * finished.
     *
     * <p>If that count still grows after the member has restored its snapshot, the group is writing faster than the
     * member can catch up. Reduce the write rate, or give the member a faster network or disk.
     *
     * <p>On a high-latency link, the TCP send buffer limits the transfer. On the sending machines, set {@code
     * net.core.wmem_max} to at least 4 MiB, or increase the last value of {@code net.ipv4.tcp_wmem} to 16 MiB.
     *
     * @param bytes the bytes sent, received or restored in this phase. While the member is not responding ({@code ABSENT}) or is receiving
     *     log entries ({@code REPLICATING}), the size of the entries that the member is still missing
     * @param expectedBytes the snapshot's size, or 0 if unknown. For state on disk, it is estimated from the file sizes
     * @param bytesPerSecond the rate of progress over the last few seconds
     * @param duration the time spent in this phase so far
     */
    public record CatchUp(
            String memberId, Phase phase, long bytes, long expectedBytes, long bytesPerSecond, Duration duration) {
        /**
         * The phases of catching up, in order. The lagging member reports {@code RECEIVING} and {@code RESTORING}, and the leader the rest.
         */
        public enum Phase {
            /** The member is not responding. The leader has postponed compaction to keep the entries that it needs. */
            ABSENT,
            /** The member needs a snapshot, which is queued, still being taken, or waiting for a retry. */
            WAITING,
            /** The leader sends a snapshot. */
            SENDING,
            /** The member writes the received snapshot to a file. */
            RECEIVING,
            /** The member's state machine restores the snapshot from the file. */
            RESTORING,
            /** The leader sends the entries that it has kept for the member. */
            REPLICATING
        }
    }

    /** Returns the age of this status. On a running node, more than an election timeout means that Raft is stuck. */
    public Duration age() {
        return Duration.ofNanos(Math.max(0, System.nanoTime() - takenNanos));
    }
}
