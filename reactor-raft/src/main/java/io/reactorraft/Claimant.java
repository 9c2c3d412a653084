package io.reactorraft;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A {@link StateMachine} with <em>claims</em>: small values that must survive the loss of a group that uses a
 * {@linkplain Discovery#inStore group store}. The whole state is saved only periodically, but the claims are stored
 * with each lease renewal. {@link SelfManagedGroup#awaitStored} waits until they are stored.
 *
 * <p>All methods are called on the apply thread.
 */
public interface Claimant {

    /**
     * The subset of the state that the next group needs.
     *
     * @param byName the claims by name. The values must be small and must not be modified afterwards
     * @param highestToken the highest fencing token so far. Issue fewer than a million tokens per second
     * @param longestHold how long after its latest command a process may rely on a lock or other grant
     * @param isHeld whether any process currently holds a grant
     * @param changes a number that changes whenever the state should be saved again
     */
    record Claims(Map<String, byte[]> byName, long highestToken, Duration longestHold, boolean isHeld, long changes) {}

    /** Returns the current claims. Called on the leader at least once a second. */
    Claims claims();

    /**
     * Validates stored claims without changing the state, and throws if {@link #resume} could not use them. The
     * instance then raises {@link Alarm.Kind#STORE_UNREADABLE} and leaves the store unchanged. In contrast, an
     * exception from {@link #resume} terminates the node.
     */
    default void checkClaims(Map<String, byte[]> stored) {}

    /**
     * Takes over the stored claims at a bootstrap, directly after {@link StateMachine#begunAnew}. By then, no process
     * relies on a grant from an earlier group.
     *
     * @param stored the previous group's claims, which override those in the state, or null if the store has none
     * @param tokenFloor a number that all future fencing tokens must exceed
     */
    void resume(@Nullable Map<String, byte[]> stored, long tokenFloor, Instant now);
}
