package io.reactorraft.simulation.deployment;

import io.reactorraft.coordination.Grant;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Checks locks and leaderships. A fencing token never repeats. The tokens of a name only rise, and a new group has higher tokens than all
 * before it. A name has one holder at a time, apart from holders whose process stands still.
 */
final class Holders {
    private final Stage stage;
    private final SimulatedWorld world;
    private final Set<Long> tokens = new HashSet<>();
    private final Map<String, Long> highestByName = new HashMap<>(); // within each group
    private final Map<String, Long> highestByGroup = new HashMap<>();
    private final List<Hold> holds = new ArrayList<>();
    private final List<BiConsumer<Instance, Grant>> watchers = new ArrayList<>();
    private boolean mayFork;

    private record Hold(Instance instance, String group, Grant grant) {}

    Holders(Stage stage) {
        this.stage = stage;
        this.world = stage.world();
    }

    void watch(BiConsumer<Instance, Grant> watcher) {
        watchers.add(watcher);
    }

    /** From now on both halves of a group may grant locks, so nothing is promised about the grants. */
    void allowFork() {
        mayFork = true;
    }

    /** Work begins under this grant. What is returned is run when the work ends. */
    Runnable begins(Instance instance, Grant grant) {
        world.tell(instance.name(), () -> "has " + grant);
        stage.count(Reached.GRANT);
        watchers.forEach(watcher -> watcher.accept(instance, grant));
        Hold hold = new Hold(instance, instance.servedGroup(), grant);
        if (!tokens.add(grant.fence()) && !mayFork) {
            world.violation("a token repeats: " + instance.name() + " gets " + grant);
        }
        holds.removeIf(each -> !each.instance.process().isRunning());
        if (!instance.standsStill() && !mayFork) {
            requireRising(hold);
            holds.forEach(other -> requireApart(hold, other));
        }
        highestByName.merge(scope(hold), grant.fence(), Math::max);
        highestByGroup.merge(hold.group, grant.fence(), Math::max);
        holds.add(hold);
        return () -> {
            world.tell(instance.name(), () -> "ends its work under " + grant);
            holds.remove(hold);
        };
    }

    private static String scope(Hold hold) {
        return hold.group + " " + hold.grant.name();
    }

    private void requireRising(Hold hold) {
        long highest = highestByName.getOrDefault(scope(hold), 0L);
        if (!stage.hasSourceLied()) {
            for (Map.Entry<String, Long> group : highestByGroup.entrySet()) {
                highest = group.getKey().equals(hold.group) ? highest : Math.max(highest, group.getValue());
            }
        }
        if (hold.grant.fence() < highest) {
            world.violation("tokens fall: " + hold.instance.name() + " gets " + hold.grant + " after " + highest);
        }
    }

    private void requireApart(Hold hold, Hold other) {
        boolean conflicts = hold.group.equals(other.group)
                ? hold.grant.name().equals(other.grant.name())
                        && !other.instance.standsStill()
                        && !other.instance.wasSuspended()
                : !stage.hasSourceLied() && !(stage.setup().hasStore() && other.instance.standsStill());
        if (conflicts) {
            world.violation("two holders: " + hold.instance.name() + " gets " + hold.grant + " while "
                    + other.instance.name() + " works under " + other.grant);
        }
    }

    /** How many running instances work under this name. */
    long countOf(String name) {
        return holds.stream()
                .filter(hold -> hold.grant.name().equals(name)
                        && hold.instance.process().isRunning())
                .count();
    }
}
