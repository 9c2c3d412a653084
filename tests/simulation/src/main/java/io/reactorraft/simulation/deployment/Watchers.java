package io.reactorraft.simulation.deployment;

import io.reactorraft.RaftException;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Each instance watches its state for as long as it lives. The watch outlasts memberships and groups. Within one group, each value must
 * be later than the value before it, and the last value must be the latest state.
 */
final class Watchers {
    private static final long PAUSE_MILLIS = 1_000;
    private static final long CATCH_UP_MILLIS = 30_000;

    private final Stage stage;
    private final SimulatedWorld world;
    private final Set<Instance> watching = new HashSet<>();
    private final Map<Instance, Seen> latest = new HashMap<>();

    private record Seen(String group, Line state) {}

    Watchers(Stage stage) {
        this.stage = stage;
        this.world = stage.world();
    }

    /** From now on each new instance opens its watch. */
    void begin() {
        world.after(Stage.nanos(PAUSE_MILLIS), this::begin);
        for (Instance instance : stage.staying()) {
            if (watching.add(instance)) {
                instance.process().after(0, () -> watch(instance));
            }
        }
    }

    /** The group is whole. Each watch has to come as far as the state of its instance is now. */
    void expectEverything() {
        for (Instance instance : stage.staying()) {
            Line state = instance.awaitState();
            stage.expect("the watch of " + instance.name() + " has " + state, CATCH_UP_MILLIS, () -> {
                Seen seen = latest.get(instance);
                return seen != null && seen.group.equals(instance.servedGroup()) && seen.state.includes(state);
            });
        }
    }

    private void watch(Instance instance) {
        instance.node()
                .watch(() -> new Seen(instance.servedGroup(), instance.ledger().whole("a watch")))
                .subscribe(
                        seen -> saw(instance, seen),
                        why -> {
                            if (!(why instanceof RaftException.Stopped && instance.isStopping())) {
                                world.violation("the watch of " + instance.name() + " fails with " + why);
                            }
                        },
                        () -> world.violation("the watch of " + instance.name() + " completes"));
    }

    private void saw(Instance instance, Seen seen) {
        Seen before = latest.put(instance, seen);
        if (before != null
                && before.group.equals(seen.group)
                && (before.equals(seen) || !seen.state.includes(before.state))) {
            world.violation("the watch of " + instance.name() + " emits " + seen + " after " + before);
        }
    }
}
