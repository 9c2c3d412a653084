package io.reactorraft;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A {@link StateMachine} with <em>claims</em>: small values that must survive a crash of all instances, such as which firings of a job have
 * started. This applies to a group with {@linkplain Discovery#inStore discovery through a database}. The leader writes the claims
 * each time it renews the group's lease, and the next group gets them in {@link #resume}. {@link SelfManagedGroup#awaitStored} waits until they are
 * stored.
 *
 * <p>All methods are called on the thread that applies commands.
 */
public interface Claimant {

    /**
     * The subset of the state that must be stored in the database, so that a new group can safely replace this group after a crash.
     *
     * @param byName the claims by name. The values must be small and must not be modified afterwards
     * @param highestToken the highest fencing token so far. Issue fewer than a million tokens per second
     * @param longestHold how long after its latest command a process may rely on a lock or a named leadership
     * @param isHeld whether any process currently holds a lock or a named leadership
     * @param changes not used, because the store has every write
     */
    record Claims(Map<String, byte[]> byName, long highestToken, Duration longestHold, boolean isHeld, long changes) {}

    /**
     * Returns the small values that must survive a crash of all instances, such as which firings of a job have started. The leader calls
     * this at least once a second, and stores the values in the discovery database.
     */
    Claims claims();

    /**
     * Validates the values that an earlier group returned from {@link #claims} and stored in the database, without changing the state.
     * Throws if {@link #resume} could not use them. The instance then raises {@link Alarm.Kind#STORE_UNREADABLE} and leaves the database
     * unchanged. In contrast, an exception from {@link #resume} terminates the node.
     */
    default void checkClaims(Map<String, byte[]> stored) {}

    /**
     * Loads the values that the previous group returned from {@link #claims} into the state. Called when a new group is bootstrapped,
     * directly after {@link StateMachine#begunAnew}. By then, no process relies on a lock or a named leadership from an earlier group.
     *
     * @param stored the previous group's claims, which override those in the state, or null if the database has none
     * @param tokenFloor a number that all future fencing tokens must exceed
     */
    void resume(@Nullable Map<String, byte[]> stored, long tokenFloor, Instant now);
}
