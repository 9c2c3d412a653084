package io.reactorraft.simulation.replicas;

import java.util.Set;

/**
 * A command of a client. Only its id travels.
 *
 * @param id from 1, unique in a run
 * @param isRejected whether every state machine refuses the command, before it changes anything
 * @param failsOn members whose state machine throws after half of the command's effect
 * @param follows id of the command before it in its stream; 0: there is none
 */
record Command(long id, Machine machine, boolean isRejected, Set<String> failsOn, long follows) {

    /** Whether a ledger rejects it in half of all states. The id decides, so that this draws no random number. */
    boolean dependsOnState() {
        return id % 5 == 0 && !isRejected && failsOn.isEmpty();
    }

    boolean isRejectedIn(Line state) {
        return isRejected || (dependsOnState() && Long.bitCount(state.hash()) % 2 == 0);
    }
}
