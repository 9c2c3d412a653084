package io.reactorraft.internal.state;

import io.reactorraft.evolution.FirstStateMachine;
import io.reactorraft.proto.GroupState;
import io.reactorraft.proto.Part;
import io.reactorraft.replicated.RuntimeState;

/**
 * Describes the part of a snapshot that belongs to one state machine.
 *
 * @param rules the version of the rules that the state follows
 * @param writer the latest version that the program knew which wrote the snapshot; 0: it had no state machine, or did not say
 * @param hadCommands whether the state may rest on commands
 */
record SnapshotShare(Kind kind, int rules, int writer, boolean hadCommands) {

    enum Kind {
        /** The state is missing: a member without a state machine took the snapshot, after commands. */
        NOTHING,
        /** The state with which the state machine begins: the snapshot is from before the group had that state machine. */
        FIRST_STATE,
        /** What the state machine wrote. */
        BYTES,
        /** No bytes, from a member up to release 0.2. Its state machine wrote nothing, or it had no state machine. */
        PERHAPS_EMPTY_STATE
    }

    /** {@code hasBytes}: whether the content has any for this state machine. It counts only if {@link #dependsOnContent}. */
    static SnapshotShare of(GroupState group, PartState state, boolean hasBytes) {
        if (!state.isApplications()) {
            return group.getPartsList().stream()
                    .filter(part -> part.getName().equals(state.name()))
                    .map(SnapshotShare::ofPart)
                    .findFirst()
                    .orElse(new SnapshotShare(Kind.FIRST_STATE, RuntimeState.FIRST_RULES, 0, false));
        }
        Kind kind;
        if (group.getStateVersion() > 0 || hasBytes) {
            kind = Kind.BYTES;
        } else if (group.hasHadCommands()
                ? !group.getHadCommands()
                : state.machine().state() instanceof FirstStateMachine) {
            kind = Kind.FIRST_STATE;
        } else {
            kind = group.getHadCommands() && state.isPresent() ? Kind.NOTHING : Kind.PERHAPS_EMPTY_STATE;
        }
        return new SnapshotShare(
                kind,
                Math.max(RuntimeState.FIRST_RULES, RuntimeState.rulesOf(group)),
                group.getStateVersion(),
                !group.hasHadCommands() || group.getHadCommands());
    }

    private static SnapshotShare ofPart(Part part) {
        return new SnapshotShare(
                Kind.BYTES, Math.max(RuntimeState.FIRST_RULES, part.getVersion()), part.getStateVersion(), true);
    }

    /** Whether the metadata alone does not tell: members up to release 0.2 noted no version of their state machine. */
    static boolean dependsOnContent(GroupState group, PartState state) {
        return state.isApplications() && group.getStateVersion() == 0;
    }
}
