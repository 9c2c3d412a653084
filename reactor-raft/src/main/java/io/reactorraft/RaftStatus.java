package io.reactorraft;

import io.reactorraft.evolution.VersionedCommands;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The status of a node. The fields belong together: they were taken at the same moment.
 *
 * @param firstIndex the lowest index in the log
 * @param lastIndex the highest index in the log, durable or not
 * @param commitIndex the highest index that is known to be committed
 * @param appliedIndex the highest index that is applied; at most {@code commitIndex}
 * @param peers all members, this node included; renewed when leadership or the members change, and else about once in
 *     an election timeout. A sleeping group of a host renews round trips and clock skews once a minute
 * @param alarms problems that an operator should look at
 * @param timers time-outs that are running, which stand still while a group sleeps; null before the node was started
 * @param parts the parts of the group's state that the group has, or that this node was built with, by name
 * @param rules the version of the node's own state machine that is in force, and the latest that this node knows
 * @param catchUps the members that this leader brings up to date, or this member itself while it gets a snapshot
 * @param takenNanos when the status was taken, by {@link System#nanoTime}; a node renews it at least three times in an
 *     election timeout
 */
public record RaftStatus(
        Leadership leadership,
        long firstIndex,
        long lastIndex,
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
     * The time that is left until this node's time-outs, to a tick, which is a heartbeat interval; to three ticks while
     * the node has nothing to do.
     *
     * @param election until it campaigns, unless it hears of a leader; on a leader, until it checks that it
     *     still reaches a quorum
     * @param heartbeat until its next heartbeat; null if it does not lead
     */
    public record Timers(Duration election, @Nullable Duration heartbeat) {}

    /**
     * A part of the group's state ({@link RaftNodeBuilder#part}).
     *
     * @param version of its rules that the group follows; 0: the group has not begun with the part
     * @param heldUpBy ids of the members that keep the group from the latest version that this node wants: they do not know it, or cannot
     *     be reached
     */
    public record Part(String name, int version, List<String> heldUpBy) {}

    /**
     * The rules of the node's own state machine ({@link StateMachine#version}).
     *
     * @param version that is in force, as far as this node has applied the log. A program that knows only earlier versions cannot be a
     *     member any more. 0: the node still starts, or searches for its group
     * @param latestVersion that this node knows; 0: it has no state machine, or {@code version} is 0
     * @param heldUpBy ids of the members that keep the group from the latest version: they do not know it, or cannot be reached. With
     *     {@link VersionedCommands}, the group may stay at an earlier version although nobody holds it up
     */
    public record Rules(int version, int latestVersion, List<String> heldUpBy) {
        /** Of a node that has not read its log yet. */
        public static final Rules UNKNOWN = new Rules(0, 0, List.of());
    }

    /**
     * A member that is being brought up to date.
     *
     * @param bytes that were sent, received or restored in this phase. In the phases {@code ABSENT} and {@code REPLICATING}, the bytes of
     *     the entries that the member still lacks
     * @param expectedBytes the size of the snapshot, or 0 if that is not known. For a store it is the size on disk, so it is an estimate
     * @param bytesPerSecond how fast the member has got further in the last seconds
     * @param duration of this phase so far
     */
    public record CatchUp(
            String memberId, Phase phase, long bytes, long expectedBytes, long bytesPerSecond, Duration duration) {
        /** The phases in their order. The member itself shows {@code RECEIVING} and {@code RESTORING}, and its leader the others. */
        public enum Phase {
            /** The member does not answer, and the leader has put a compaction off in order to keep the entries that it lacks. */
            ABSENT,
            /** The member needs a snapshot. Other snapshots go first, or the last attempt has failed, or the snapshot is being taken. */
            WAITING,
            /** The leader sends a snapshot. */
            SENDING,
            /** The member writes that snapshot to a file. */
            RECEIVING,
            /** The member's state machine reads that file. */
            RESTORING,
            /** The leader sends the entries that it has kept for the member. */
            REPLICATING
        }
    }

    /** A status that tells of no catch-up. */
    public RaftStatus(
            Leadership leadership,
            long firstIndex,
            long lastIndex,
            long commitIndex,
            long appliedIndex,
            List<Peer> peers,
            List<Alarm> alarms,
            @Nullable Timers timers,
            List<Part> parts,
            Rules rules,
            long takenNanos) {
        this(
                leadership,
                firstIndex,
                lastIndex,
                commitIndex,
                appliedIndex,
                peers,
                alarms,
                timers,
                parts,
                rules,
                List.of(),
                takenNanos);
    }

    /** A status that does not tell the version of the rules. */
    public RaftStatus(
            Leadership leadership,
            long firstIndex,
            long lastIndex,
            long commitIndex,
            long appliedIndex,
            List<Peer> peers,
            List<Alarm> alarms,
            @Nullable Timers timers,
            List<Part> parts,
            long takenNanos) {
        this(
                leadership,
                firstIndex,
                lastIndex,
                commitIndex,
                appliedIndex,
                peers,
                alarms,
                timers,
                parts,
                Rules.UNKNOWN,
                takenNanos);
    }

    /** The status of a node of a group without parts. */
    public RaftStatus(
            Leadership leadership,
            long firstIndex,
            long lastIndex,
            long commitIndex,
            long appliedIndex,
            List<Peer> peers,
            List<Alarm> alarms,
            @Nullable Timers timers,
            long takenNanos) {
        this(
                leadership,
                firstIndex,
                lastIndex,
                commitIndex,
                appliedIndex,
                peers,
                alarms,
                timers,
                List.of(),
                takenNanos);
    }

    /** The age of the status. If it is more than an election timeout, the loop of a running node hangs. */
    public Duration age() {
        return Duration.ofNanos(Math.max(0, System.nanoTime() - takenNanos));
    }
}
