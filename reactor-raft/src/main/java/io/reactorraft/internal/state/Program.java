package io.reactorraft.internal.state;

import io.reactorraft.StateMachine;
import io.reactorraft.proto.Part;
import io.reactorraft.proto.StateMachineKind;
import io.reactorraft.replicated.RuntimeState;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;

/**
 * The state machines that this member was built with, as other members are told.
 *
 * @param stateVersion the latest version that the application's state machine knows; 0: there is none
 * @param parts in the order of their names, each with the latest version that it knows
 * @param firstVersions see {@link StateMachine#firstVersion}; by the name of the part
 * @param wanted see {@link StateMachine#wantedVersion}; by the name of one of the parts, or the empty name for the application
 * @param codecs the descriptions of the command codecs that are an {@link io.reactorraft.codec.EvolvingCodec}, by the same names
 * @param versioned the names of the state machines that are {@link io.reactorraft.evolution.VersionedCommands}
 */
public record Program(
        int stateVersion,
        List<Part> parts,
        Map<String, Integer> firstVersions,
        ToIntFunction<String> wanted,
        Map<String, String> codecs,
        Set<String> versioned) {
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

    /** The version of the application's rules up to which this member takes its group now. */
    public int wantedRules() {
        return wanted.applyAsInt("");
    }

    /** The latest version that this member knows of a part, or with the empty name of the application; 0: it lacks the part. */
    public int latest(String part) {
        return part.isEmpty() ? knownRules() : versionOf(part, parts);
    }

    /** The version of the part in this list; 0: the list lacks the part. */
    public static int versionOf(String part, List<Part> known) {
        return known.stream()
                .filter(each -> each.getName().equals(part))
                .mapToInt(Part::getVersion)
                .findFirst()
                .orElse(0);
    }

    public StateMachineKind kind() {
        return isElectionOnly() ? StateMachineKind.STATE_MACHINE_NONE : StateMachineKind.STATE_MACHINE_PRESENT;
    }
}
