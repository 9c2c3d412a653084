package io.reactorraft.core;

import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.proto.ConfChange;
import io.reactorraft.proto.ConfChangeSingle;
import io.reactorraft.proto.ConfChangeType;
import io.reactorraft.proto.ConfChangeV2;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.EntryType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A change of the configuration, as the core reads it from an entry.
 *
 * @param steps additions, removals and demotions, which apply in this order
 */
record SeatChange(Way way, List<ConfChangeSingle> steps) {

    /** The entry that ends a joint phase. It has no data, so no limit in bytes refuses it. */
    static final Entry END_OF_JOINT_PHASE =
            Entry.newBuilder().setType(EntryType.ENTRY_CONF_CHANGE_V2).build();

    /** The way in which a change takes effect: directly, or through joint consensus. */
    enum Way {
        /** At once. With at most one voter changed, every old majority overlaps every new majority (thesis §4.1). */
        DIRECT,
        /** Through a joint phase, which the leader ends by itself. */
        JOINT,
        /** Through a joint phase, which lasts until somebody proposes its end. */
        JOINT_UNTIL_TOLD,
        /** The change is the end of the joint phase. */
        END_JOINT,
        /** In a way of a later release. */
        UNKNOWN
    }

    static SeatChange of(ConfChangeV2 change) {
        Way way = switch (change.getTransition()) {
            case TRANSITION_AUTO ->
                switch (change.getChangesCount()) {
                    case 0 -> Way.END_JOINT;
                    case 1 -> Way.DIRECT;
                    default -> Way.JOINT;
                };
            case TRANSITION_JOINT_IMPLICIT -> Way.JOINT;
            case TRANSITION_JOINT_EXPLICIT -> Way.JOINT_UNTIL_TOLD;
            case UNRECOGNIZED -> Way.UNKNOWN;
        };
        return new SeatChange(way, change.getChangesList());
    }

    static boolean isIn(Entry entry) {
        return entry.getType() != EntryType.ENTRY_NORMAL;
    }

    /** The change in an entry of either form, or null if the entry has no readable change. */
    static @Nullable ConfChangeV2 read(Entry entry) {
        try {
            return switch (entry.getType()) {
                case ENTRY_CONF_CHANGE -> inNewerForm(ConfChange.parseFrom(entry.getData()));
                case ENTRY_CONF_CHANGE_V2 -> ConfChangeV2.parseFrom(entry.getData());
                case ENTRY_NORMAL, UNRECOGNIZED -> null;
            };
        } catch (InvalidProtocolBufferException malformed) {
            return null;
        }
    }

    private static ConfChangeV2 inNewerForm(ConfChange change) {
        return ConfChangeV2.newBuilder()
                .addChanges(ConfChangeSingle.newBuilder()
                        .setTypeValue(change.getTypeValue())
                        .setNodeId(change.getNodeId()))
                .setContext(change.getContext())
                .build();
    }

    /** The seats after all steps. Steps without an id, and updates, move nobody. */
    Map<String, Seat> appliedTo(Map<String, Seat> seats) {
        Map<String, Seat> moved = new HashMap<>(seats);
        for (ConfChangeSingle step : steps) {
            moved.compute(step.getNodeId(), (id, before) -> switch (step.getType()) {
                case ADD_VOTER -> Seat.VOTER;
                case ADD_LEARNER -> Seat.LEARNER;
                case REMOVE_NODE -> null;
                case UPDATE_NODE, UNRECOGNIZED -> before;
            });
        }
        moved.remove(NodeState.NOBODY);
        return moved;
    }

    boolean isOfUnknownKind() {
        return way == Way.UNKNOWN
                || steps.stream()
                        .anyMatch(step -> step.getType() == ConfChangeType.UNRECOGNIZED
                                && !step.getNodeId().isEmpty());
    }

    /** Whether a step removes this member, even if a later step adds it again. */
    boolean removes(String id) {
        return steps.stream()
                .anyMatch(step -> step.getType() == ConfChangeType.REMOVE_NODE
                        && step.getNodeId().equals(id));
    }
}
