package io.reactorraft.simulation.deployment;

import io.reactorraft.testkit.internal.processes.SimulatedProcess;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;

/** What goes wrong while the list keeps its promise. A fault lasts until {@link #end}. */
final class Faults {
    /** Long enough for a member to give its group up. */
    private static final long GIVE_UP_MILLIS = 20_000;

    private final Stage stage;
    private final SimulatedWorld world;
    private final Controller controller;
    private final Recovery recovery;

    Faults(Stage stage, Controller controller, Recovery recovery) {
        this.stage = stage;
        this.world = stage.world();
        this.controller = controller;
        this.recovery = recovery;
    }

    /** Several faults and planned steps, each before the group has got over the last. */
    void mix() {
        mix(List.of());
    }

    /** The same, with further kinds of steps. */
    void mix(List<Runnable> further) {
        List<Runnable> steps = new ArrayList<>(List.of(
                () -> crash(anyInstance()),
                () -> crash(leaderOrAny()),
                () -> crash(voters()),
                () -> anyInstance().forEach(controller::stop),
                () -> leaderOrAny().forEach(controller::stop),
                () -> stage.some(stage.staying(), 2).forEach(this::pause),
                () -> leaderOrAny().forEach(this::pause),
                this::partition,
                this::heal,
                () -> world.longestTravel(stage.nanosUpTo(400)),
                controller::unlistTheDead,
                () -> controller.scaleTo(controller.replicas()),
                () -> controller.scaleTo((int) Math.max(1, controller.replicas() + world.between(-2, 2)))));
        steps.addAll(further);
        for (long left = world.between(2, 7); left > 0; left--) {
            world.oneOf(steps).run();
            stage.passUpTo(world.percent(25) ? GIVE_UP_MILLIS + stage.setup().settleMillis() : 5_000);
        }
    }

    /** Fewer than half of the voters crash, and any learners. */
    void loseMinority() {
        List<Instance> voters = voters();
        crash(stage.some(voters, (voters.size() - 1) / 2));
        crash(stage.staying().stream()
                .filter(instance -> !instance.votes() && instance.group() != null && world.percent(30))
                .toList());
    }

    void loseMajority() {
        List<Instance> voters = voters();
        List<Instance> lost = stage.some(voters, voters.size() / 2 + 1);
        if (world.percent(25)) {
            lost.forEach(controller::vanish);
            waitForTheDead(lost, GIVE_UP_MILLIS + stage.setup().settleMillis());
        } else {
            crash(lost);
        }
        if (world.percent(30)) { // a second fault meets the search, or the bootstrap
            controller.unlistTheDead();
            stage.await(
                    3 * stage.setup().settleMillis() + GIVE_UP_MILLIS,
                    () -> stage.staying().stream().allMatch(each -> each.group() == null));
            stage.await(
                    2 * stage.setup().settleMillis(),
                    () -> stage.staying().stream().anyMatch(Instance::leads));
            stage.passUpTo(1_500);
            crash(leaderOrAny());
        }
    }

    /** All instances end, in order or not, and their successors start meanwhile. */
    void deleteEverything() {
        stage.count(Reached.DELETION_OF_EVERYTHING);
        List<Instance> all = stage.staying();
        if (world.percent(60)) {
            all.forEach(controller::stop);
            stage.passUpTo(3_000);
        } else if (world.percent(50)) {
            crash(all);
        } else {
            all.forEach(controller::vanish);
            controller.scaleTo(controller.replicas());
            waitForTheDead(all, 2 * stage.setup().settleMillis());
        }
    }

    /** The others have to say for whom they wait. Sometimes an operator then tells one of them to go on without these addresses. */
    private void waitForTheDead(List<Instance> dead, long millis) {
        if (stage.setup().hasStore()) {
            return; // nobody waits for an address
        }
        List<Instance> waiting = stage.staying();
        recovery.expectExplanation(waiting, dead, millis);
        if (!waiting.isEmpty() && world.percent(50)) {
            Instance told = world.oneOf(waiting);
            stage.await(
                    millis,
                    () -> dead.stream().allMatch(each -> told.status().listed().contains(each.address())));
            dead.forEach(each -> told.bootstrapWithout(each.address()));
            recovery.expectLeader();
            stage.count(Reached.BOOTSTRAP_WITHOUT_A_LISTED_ADDRESS);
        }
    }

    /** The network splits for long enough that members give up and newcomers have settled. */
    void longPartition() {
        partition();
        if (world.percent(60)) {
            controller.scaleTo(controller.replicas() + (int) world.between(1, 3));
        }
        stage.pass(world.between(0, GIVE_UP_MILLIS + 2 * stage.setup().settleMillis()));
    }

    void partition() {
        stage.count(Reached.PARTITION);
        boolean rejects = world.percent(30);
        List<Instance> running = stage.running();
        List<Instance> cut =
                world.percent(30) ? running : stage.some(running, world.between(1, running.size() / 2 + 1));
        for (Instance instance : cut) {
            int side = cut.size() < running.size() && world.percent(10) ? SimulatedProcess.ALL_SIDES : 1;
            moveTo(instance, side, rejects);
        }
    }

    void moveTo(Instance instance, int side, boolean rejects) {
        world.tell(instance.name(), () -> "is on side " + side + (rejects ? " of a policy that rejects" : ""));
        instance.process().moveTo(side, rejects);
    }

    void heal() {
        world.tell("network", () -> "is whole");
        controller.startOnSide(0);
        stage.running().forEach(instance -> instance.process().moveTo(0, false));
    }

    private void pause(Instance instance) {
        instance.pause(stage.nanosUpTo(GIVE_UP_MILLIS + 2 * stage.setup().settleMillis()));
    }

    void crash(List<Instance> instances) {
        for (Instance instance : instances) {
            if (instance.process().isRunning()) {
                stage.count(Reached.KILL);
                switch ((int) world.between(0, 3)) {
                    case 0 -> controller.restartInPlace(instance);
                    case 1 -> controller.vanish(instance);
                    default -> controller.kill(instance);
                }
                stage.passUpTo(world.percent(50) ? 0 : 500);
            }
        }
    }

    private List<Instance> voters() {
        return stage.staying().stream().filter(Instance::votes).toList();
    }

    private List<Instance> anyInstance() {
        return stage.some(stage.staying(), 1);
    }

    List<Instance> leaderOrAny() {
        List<Instance> leaders =
                stage.staying().stream().filter(Instance::leads).toList();
        return leaders.isEmpty() ? anyInstance() : leaders;
    }

    /** Ends all faults, and has the controller replace the dead. */
    void end() {
        stage.await(Long.MAX_VALUE, () -> stage.running().stream().noneMatch(Instance::standsStill));
        heal();
        world.longestTravel(Stage.nanos(1));
        controller.unlistTheDead();
        controller.scaleTo(controller.replicas());
    }
}
