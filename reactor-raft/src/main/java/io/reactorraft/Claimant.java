package io.reactorraft;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A {@link StateMachine} whose promises outlast its group, if the group {@linkplain Discovery#inStore meets in a store}. The whole state is
 * saved only now and then. The claims are stored with each renewal of the lease, and {@link SelfManagedGroup#awaitStored} waits for that.
 *
 * <p><b>Threads.</b> The apply thread.
 */
public interface Claimant {

    /**
     * The part of the state that the next group must know.
     *
     * @param byName small values, which nobody changes afterwards
     * @param highestToken of the fencing tokens so far. A state machine gives out fewer than a million a second
     * @param longestHold how long a process may rely on a grant, from its latest command on
     * @param isHeld whether a process has a grant now
     * @param changes differs from an earlier value if the state is worth saving again
     */
    record Claims(Map<String, byte[]> byName, long highestToken, Duration longestHold, boolean isHeld, long changes) {}

    /** The claims as they are now. Called on the leader, at least once a second. */
    Claims claims();

    /**
     * Throws if {@link #resume} could not use these claims, and changes nothing. The instance then raises the alarm {@link
     * Alarm.Kind#STORE_UNREADABLE} and leaves the store as it is. An exception of {@link #resume} would end the node.
     */
    default void checkClaims(Map<String, byte[]> stored) {}

    /**
     * Called at a bootstrap, right after {@link StateMachine#begunAnew}. No process relies on a grant of an earlier group any more.
     *
     * @param stored the claims of the latest group, which count above those in the state; null: the store has none
     * @param tokenFloor all further tokens must be higher
     */
    void resume(@Nullable Map<String, byte[]> stored, long tokenFloor, Instant now);
}
