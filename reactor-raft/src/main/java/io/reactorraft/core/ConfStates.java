package io.reactorraft.core;

import io.reactorraft.proto.ConfChangeSingle;
import io.reactorraft.proto.ConfChangeType;
import io.reactorraft.proto.ConfChangeV2;
import io.reactorraft.proto.ConfState;
import org.jspecify.annotations.Nullable;

/**
 * Applies configuration changes (§6) without a node, for callers that need the group's configuration at a given index.
 * A {@link RawNode} that applies the same changes comes to the same.
 */
public final class ConfStates {

    private ConfStates() {}

    /** What a change does to one member. */
    public static ConfChangeSingle single(ConfChangeType type, String id) {
        return ConfChangeSingle.newBuilder().setType(type).setNodeId(id).build();
    }

    /**
     * What a committed change makes of a configuration; null: it is not possible, and does nothing anywhere.
     *
     * @throws IllegalArgumentException where {@code before} contradicts itself
     */
    public static @Nullable ConfState after(ConfState before, ConfChangeV2 change) {
        Configuration configuration = read(before);
        SeatChange step = SeatChange.of(change);
        return configuration.objectionTo(step) == null
                ? configuration.after(step).toConfState()
                : null;
    }

    static Configuration read(ConfState stored) {
        Configuration configuration = Configuration.of(stored);
        if (configuration == null) {
            throw new IllegalArgumentException(
                    "the configuration is not valid: it has no voter, or its lists contradict one another: voters "
                            + stored.getVotersList() + ", outgoing voters " + stored.getVotersOutgoingList()
                            + ", learners "
                            + stored.getLearnersList() + ", future learners " + stored.getLearnersNextList());
        }
        return configuration;
    }
}
