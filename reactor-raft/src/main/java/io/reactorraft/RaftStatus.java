package io.reactorraft;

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
 *     an election timeout
 * @param alarms problems that an operator should look at
 * @param timers time-outs that are running; null before the node was started
 * @param parts the parts of the group's state that the group has, or that this node was built with, by name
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
