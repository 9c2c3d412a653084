package io.reactorraft.simulation.deployment;

import io.reactorraft.GroupBegan;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The list drops instances that run and are cut off, as after a forced deletion. Two groups may run then. Once they meet, the younger one has
 * to remain, and the members of the other have to save their state.
 */
final class Lies {
    private final Stage stage;
    private final SimulatedWorld world;
    private final Controller controller;
    private final AddressList list;
    private final Faults faults;
    private final Recovery recovery;

    Lies(Stage stage, Controller controller, AddressList list, Faults faults, Recovery recovery) {
        this.stage = stage;
        this.world = stage.world();
        this.controller = controller;
        this.list = list;
        this.faults = faults;
        this.recovery = recovery;
    }

    void splitAndMeet() {
        List<Instance> running = stage.running();
        List<Instance> cut = stage.some(running, world.between(1, running.size()));
        Set<String> hidden = cut.stream().map(Instance::address).collect(Collectors.toSet());
        boolean isMutual = world.percent(50); // as with a registry that drops whom it does not hear
        world.tell("list", () -> "lies, " + (isMutual ? "to both sides" : "to all"));
        stage.sourceHasLied(true);
        cut.forEach(instance -> faults.moveTo(instance, 1, false));
        list.hide((asker, address) ->
                isMutual ? hidden.contains(asker) != hidden.contains(address) : hidden.contains(address));
        controller.scaleTo(running.size() + (int) world.between(cut.size() == running.size() ? 1 : 0, 2));
        long longest = 20_000 + 2 * stage.setup().settleMillis();
        stage.await(longest, () -> leaders().size() > 1);
        stage.pass(world.between(0, 15_000));
        meet();
    }

    private void meet() {
        List<Instance> leaders = leaders();
        List<GroupBegan> groups = leaders.stream()
                .map(Instance::group)
                .filter(Objects::nonNull)
                .sorted(Comparator.comparingLong(GroupBegan::firstTerm))
                .toList();
        world.tell("list", () -> "is true again");
        list.hide((asker, address) -> false);
        faults.end();
        recovery.afterFaults();
        // A leader that is cut off may still lead beside its successor in the same group.
        if (groups.stream().map(GroupBegan::id).distinct().count() > 1 && !world.hasEnded()) {
            GroupBegan youngest = groups.get(groups.size() - 1);
            GroupBegan remains = Objects.requireNonNull(stage.running().get(0).group());
            if (remains.firstTerm() < youngest.firstTerm()) {
                world.violation("the older group remains: " + remains + ", not " + youngest);
            } else if (stage.running().stream()
                    .allMatch(each -> each.status().savedStates().isEmpty())) {
                world.violation("a group has yielded, and no instance has saved its state");
            }
            stage.count(Reached.STATE_SAVED);
        }
    }

    private List<Instance> leaders() {
        return stage.running().stream().filter(Instance::leads).toList();
    }
}
