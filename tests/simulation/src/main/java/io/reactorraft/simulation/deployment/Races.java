package io.reactorraft.simulation.deployment;

import io.reactorraft.DiscoveryStatus.Phase;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.List;

/** Beginnings in which only one rule of the bootstrap keeps two groups apart. Chance alone seldom gets there. */
final class Races {
    private static final int CYCLE = 25;

    private final Stage stage;
    private final SimulatedWorld world;
    private final Controller controller;
    private final AddressList list;
    private final Faults faults;
    private final long settleMillis;

    Races(Stage stage, Controller controller, AddressList list, Faults faults) {
        this.stage = stage;
        this.world = stage.world();
        this.controller = controller;
        this.list = list;
        this.faults = faults;
        this.settleMillis = stage.setup().settleMillis();
    }

    /** Whether the seed begins with a race. The first seeds do, so that short campaigns have all races. */
    static boolean isIn(long seed) {
        return seed % CYCLE >= 1 && seed % CYCLE <= 4;
    }

    /** Whether the race of this seed needs lists that are older than a member's patience with a lost leader. */
    static boolean needsOldLists(long seed) {
        return seed % CYCLE == 4;
    }

    /** Call it before any instance has started. */
    void run(long seed) {
        list.answer(AddressList.Age.FRESH, 2);
        List.<Runnable>of(this::lateStarts, this::sleepInARound, this::suspendInARound, this::growAndSplit)
                .get((int) (seed % CYCLE) - 1)
                .run();
    }

    /** Instances start one after another. The first one sees itself in its old list when the second has started. */
    private void lateStarts() {
        Instance first = controller.start();
        list.lagFor(first.address());
        stage.pass(stage.setup().oldestListMillis() - world.between(100, 900));
        ranking(controller.start(), first, true);
        for (long left = world.between(0, 2); left > 0; left--) {
            stage.pass(world.between(2_000, settleMillis));
            controller.startOnSide((int) world.between(0, 1));
            controller.start();
        }
        stage.pass(settleMillis);
    }

    /** Restarts an instance that has just started, until its random id ranks better than its rival's, or worse. */
    private Instance ranking(Instance instance, Instance rival, boolean better) {
        Instance last = instance;
        for (int tries = 0;
                tries < 20 && better != (last.node().id().compareTo(rival.node().id()) < 0);
                tries++) {
            last = controller.restartInPlace(last);
        }
        return last;
    }

    /** A member is cut off from the newcomers that have the majority, and its list does not name them yet. */
    private void growAndSplit() {
        Instance first = memberAlone();
        list.lagFor(first.address());
        controller.start();
        controller.start();
        stage.await(settleMillis, () -> stage.running().stream().allMatch(Instance::votes));
        stage.passUpTo(1_000);
        faults.moveTo(first, 1, world.percent(50));
        stage.pass(settleMillis + 15_000);
    }

    /** An instance stands still with its list in hand. Meanwhile the group moves to an address that this list lacks. */
    private void sleepInARound() {
        Instance first = memberAlone();
        controller.startOnSide(1);
        Instance sleeper = controller.start();
        long sleepMillis = settleMillis + 20_000;
        duringARound(sleeper, () -> sleeper.pause(Stage.nanos(sleepMillis)));
        controller.startOnSide(0);
        Instance heir = controller.start();
        stage.await(5_000, heir::hasState);
        first.node().prepareToStop().subscribe();
        stage.await(5_000, heir::leads);
        controller.startOnSide(1);
        ranking(controller.restartInPlace(first), sleeper, false);
        stage.await(sleepMillis, () -> !sleeper.standsStill());
        stage.pass(3_000);
    }

    /** An instance is suspended with a list that names it alone. It wakes when a newcomer has settled and asks. */
    private void suspendInARound() {
        Instance blocker = controller.start();
        controller.vanish(blocker);
        Instance sleeper = controller.start();
        stage.await(2 * settleMillis, () -> sleeper.status().phase() == Phase.SEARCHING);
        list.slowFor(sleeper.address(), 1_800);
        controller.unlistTheDead();
        duringARound(sleeper, () -> sleeper.suspend(Stage.nanos(settleMillis + 2_000)));
        Instance newcomer = ranking(controller.start(), sleeper, true);
        stage.await(
                settleMillis + 4_000,
                () -> newcomer.node().status().leadership().term() > 0);
        faults.moveTo(sleeper, 1, false); // else the new member calls in time, and the sleeper joins
        stage.pass(6_000);
    }

    private Instance memberAlone() {
        Instance instance = controller.start();
        stage.await(2 * settleMillis, instance::hasState);
        return instance;
    }

    private void duringARound(Instance instance, Runnable fault) {
        stage.await(2 * settleMillis, () -> instance.status().phase() == Phase.SEARCHING);
        list.duringNextLookUp(instance.address(), fault);
        stage.await(5_000, instance::standsStill);
    }
}
