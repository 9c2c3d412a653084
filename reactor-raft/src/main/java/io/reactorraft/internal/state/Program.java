package io.reactorraft.internal.state;

import io.reactorraft.StateMachine;
import io.reactorraft.proto.Part;
import io.reactorraft.proto.StateMachineKind;
import io.reactorraft.replicated.RuntimeState;
import java.util.List;

/**
 * The state machines that this member was built with, as other members are told.
 *
 * @param stateVersion the latest version that the application's state machine knows; 0: there is none
 * @param isFirst see {@link StateMachine#isFirstStateMachine}
 * @param parts in the order of their names, each with the latest version that it knows
 */
public record Program(int stateVersion, boolean isFirst, List<Part> parts) {

    /** Whether this member has no state machine of the application. */
    public boolean isElectionOnly() {
        return stateVersion == 0;
    }

    /** The latest version of the application's rules that this member can follow. */
    public int knownRules() {
        return Math.max(RuntimeState.FIRST_RULES, stateVersion);
    }

    public StateMachineKind kind() {
        return isElectionOnly() ? StateMachineKind.STATE_MACHINE_NONE : StateMachineKind.STATE_MACHINE_PRESENT;
    }
}
