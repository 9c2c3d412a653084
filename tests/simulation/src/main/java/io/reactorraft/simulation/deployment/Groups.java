package io.reactorraft.simulation.deployment;

import io.reactorraft.GroupBegan;
import io.reactorraft.Leadership;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks groups and terms. There are never two groups, a term has one leader, and each group has higher terms than all before it. With a
 * store, members that are cut off outlive their group, so {@link Succession} checks which group serves, and with which state.
 */
final class Groups {
    private final Stage stage;
    private final SimulatedWorld world;
    private final Writes writes;
    private final Map<String, GroupBegan> begun = new HashMap<>();
    private final Map<Long, String> leaders = new HashMap<>(); // by term
    private long highestTerm;
    private @Nullable String whyNoNewGroup;

    Groups(Stage stage, Writes writes) {
        this.stage = stage;
        this.world = stage.world();
        this.writes = writes;
    }

    /** The group has to go on, and with it all acknowledged writes, for this reason. Null: a new group may begin. */
    void expectNoNewGroup(@Nullable String reason) {
        whyNoNewGroup = reason;
    }

    /** The instance has caught up with the group. */
    void joined(Instance instance, GroupBegan group) {
        world.tell(instance.name(), () -> "is a member of the group of " + group.id());
        for (Instance other : stage.running()) {
            if (!stage.setup().hasStore()
                    && (other.group() != null || other.hasState())
                    && !other.servedGroup().equals(group.id())) {
                twoGroups(instance.name() + " is in the group of " + group.id() + ", and " + other.name()
                        + " in that of " + other.servedGroup());
            }
        }
        GroupBegan first = begun.putIfAbsent(group.id(), group);
        if (first == null) {
            began(instance, group);
        } else if (first.origin() != group.origin() || first.firstTerm() != group.firstTerm()) {
            world.violation(instance.name() + " reports " + group + ", and another instance " + first);
        }
    }

    private void twoGroups(String which) {
        if (stage.hasSourceLied()) {
            stage.count(Reached.TWO_GROUPS_UNDER_A_LYING_LIST);
        } else {
            world.violation("two groups: " + which);
        }
    }

    private void began(Instance instance, GroupBegan group) {
        world.tell(instance.name(), () -> "reports " + group);
        stage.count(
                switch (group.origin()) {
                    case EMPTY -> Reached.EMPTY_GROUP;
                    case SURVIVOR -> Reached.GROUP_FROM_A_SURVIVOR;
                    case SAVED -> Reached.GROUP_FROM_THE_STORE;
                    case SAVED_EARLIER -> Reached.GROUP_FROM_AN_EARLIER_SAVE;
                });
        if (group.origin() == GroupBegan.Origin.SAVED_EARLIER) {
            world.violation("the group of " + group.id() + " reports that the stored log may lack writes");
        }
        if (whyNoNewGroup != null) {
            world.violation("the group of " + group.id() + " begins, although " + whyNoNewGroup);
        }
        Map<String, Line> survivors = new LinkedHashMap<>();
        if (!stage.hasSourceLied()) {
            if (group.firstTerm() < highestTerm) {
                world.violation(
                        "terms fall: a group begins in term " + group.firstTerm() + " after term " + highestTerm);
            }
            for (Instance each : stage.staying()) {
                Line kept = each.ledger().state();
                if (kept != null && !stage.setup().hasStore() && !each.hasDiffered()) {
                    survivors.put(each.name(), kept);
                }
            }
        }
        writes.began(group, instance.ledger().whole("a membership"), survivors);
    }

    /** The instance shows this to its subscribers, after a term of {@code before}. */
    void shows(Instance instance, Leadership leadership, long before) {
        if (leadership.term() < before && !stage.hasSourceLied()) {
            world.violation("terms fall: " + instance.name() + " shows term " + leadership.term() + " after " + before);
        }
        String leader = leadership.leaderId();
        String known = leader == null ? null : leaders.putIfAbsent(leadership.term(), leader);
        if (known != null && !known.equals(leader) && !writes.mayFork()) {
            world.violation("term " + leadership.term() + " repeats: " + known + " and " + leader + " lead it");
        }
        if (instance.group() != null) {
            highestTerm = Math.max(highestTerm, leadership.term());
        }
    }
}
