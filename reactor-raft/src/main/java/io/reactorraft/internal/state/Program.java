package io.reactorraft.internal.state;

import io.reactorraft.StateMachine;
import io.reactorraft.proto.Part;
import io.reactorraft.proto.StateMachineKind;
import io.reactorraft.replicated.RuntimeState;
import java.util.List;
import java.util.function.ToIntFunction;

/**
 * The state machines that this member was built with, as other members are told.
 *
 * @param stateVersion the latest version that the application's state machine knows; 0: there is none
 * @param isFirst see {@link StateMachine#isFirstStateMachine}
 * @param parts in the order of their names, each with the latest version that it knows
 * @param wanted see {@link StateMachine#wantedVersion}; by the name of one of the parts
 */
public record Program(int stateVersion, boolean isFirst, List<Part> parts, ToIntFunction<String> wanted) {
    /** The parts, each with the version up to which this member takes its group now. */
    public List<Part> wantedParts() {
        return parts.stream()
                .map(part -> part.toBuilder()
                        .setVersion(wanted.applyAsInt(part.getName()))
                        .build())
                .toList();
    }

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
