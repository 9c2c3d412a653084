package io.reactorraft;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The progress of an instance in finding its group.
 *
 * @param id the instance's current member id
 * @param address this instance's address, or null until the discovered list of instances contains an address of this machine
 * @param readyToServe whether a readiness probe should pass: the instance has caught up with a leader, or may continue without one, as in a
 *     {@linkplain Discovery#forFirstRollout first rollout}. With discovery through a database, an instance that is due to become a voter also waits up to 5 s for
 *     its promotion. Once true, the value stays true
 * @param listed the latest addresses from the {@link Discovery}, sorted
 * @param waitsFor the addresses that prevent this instance from forming or joining a group. Empty for a member
 * @param group the latest group with which this instance has caught up, or null if there is none yet
 * @param savedStates the files, oldest first, in which this instance saved a state that would otherwise have been lost.
 *     See {@link SavedState}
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

    /** The phases that an instance passes through, in order, each time it joins and leaves a group. */
    public enum Phase {
        /** The instance has not started, or has yet to find its own address in the discovered list of instances. Its port is closed. */
        UNLISTED,
        /**
         * The instance joins a group if it finds one. No group is bootstrapped until this instance has searched for the
         * {@linkplain RaftNodeBuilder#settle settle time} (40 s by default), so that the other instances can discover it first.
         */
        SETTLING,
        /** The instance joins a group if it finds one, and agrees to a bootstrap. */
        SEARCHING,
        /** The instance bootstraps a group or joins one, and does not have the group's state yet. */
        JOINING,
        /** The instance has the state of a group. */
        MEMBER,
        /** The instance is leaving the group. It then searches again, unless the node is stopping. */
        ENDING
    }

    /**
     * An address that this instance is waiting for.
     *
     * @param reason a message with the address, the reason for waiting, and what an operator can do
     */
    public record Wait(String address, String reason) {}
}
