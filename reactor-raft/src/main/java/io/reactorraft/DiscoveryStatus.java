package io.reactorraft;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The progress of an instance in finding its group.
 *
 * @param id of the present membership
 * @param address where other instances reach this one; null until the list has named an address of this machine
 * @param readyToServe whether a readiness probe should pass: the instance has caught up with a leader, or {@link ReadinessConfig} lets it
 *     go on without one. In a store it also waits up to 5 s for a vote that is due. It never becomes false again
 * @param listed the latest answer of the {@link Discovery}, sorted
 * @param waitsFor the addresses that keep this instance from a group; empty for a member
 * @param group the latest group with which this instance has caught up; null: none so far
 * @param savedStates the files in which this instance has saved a state that would have been lost, the latest last; see {@link SavedState}
 */
public record DiscoveryStatus(
        Phase phase,
        String id,
        @Nullable String address,
        boolean readyToServe,
        List<String> listed,
        List<Wait> waitsFor,
        @Nullable GroupBegan group,
        List<String> savedStates) {

    /** The phases of one membership, in their order. */
    public enum Phase {
        /** The instance has not started, or has yet to find its own address in the list. Its port is closed. */
        UNLISTED,
        /** The instance joins a group if it finds one. Nobody bootstraps a group before its settle time is over. */
        SETTLING,
        /** The instance joins a group if it finds one, and agrees to a bootstrap. */
        SEARCHING,
        /** The instance bootstraps a group or joins one, and does not have the group's state yet. */
        JOINING,
        /** The instance has the state of a group. */
        MEMBER,
        /** The membership ends. The next one follows, unless the node stops. */
        ENDING
    }

    /**
     * An address for which this instance waits.
     *
     * @param reason a sentence that names the address, says why, and says what to do
     */
    public record Wait(String address, String reason) {}
}
