package io.reactorraft.simulation.deployment;

import io.reactorraft.Member;
import io.reactorraft.testkit.SimulationReport;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One seed of one to three replicas whose store fails over. Most seeds lose the last writes of the store in a {@link Failover}. The other
 * seeds check the price of the rules for failovers: a store that is only away or slow must still cost no write.
 */
public final class FailoverRun {

    private static final int OTHER_HISTORY = -1;

    private FailoverRun() {}

    /** Runs the seed on the caller's thread. {@code story} is told every step; null: nobody is. */
    public static DeploymentRun.Result run(long seed, @Nullable Consumer<String> story) {
        SimulatedWorld world = new SimulatedWorld(seed, story);
        StoreScene scene = new StoreScene(world, Setup.withStandby(world));
        FailoverChecks checks = new FailoverChecks(scene);
        scene.sendRequests();
        switch (Math.floorMod(seed, 60) == 11 ? OTHER_HISTORY : Math.floorMod(seed, 12)) {
            case OTHER_HISTORY -> LogRaces.logEndsWithAnotherEntry(begin(scene, 1));
            case 0 -> crashDuringAnOutage(begin(scene, 2));
            case 1 -> crashBesideASlowStore(begin(scene, 2));
            case 2 -> new Failover(begin(scene, 1), checks).afterARestart();
            case 3 -> new Failover(begin(scene, 1), checks).ofZones();
            case 4 -> new Failover(begin(scene, 3), checks).ofZones();
            case 5 -> new Failover(begin(scene, 2), checks).besideAStuckFollower();
            default -> new Failover(begin(scene, 2), checks).ofZones();
        }
        SimulationReport report = world.report(seed);
        return new DeploymentRun.Result(
                report.events(), report.digest(), Map.copyOf(scene.stage.reached()), report.violation());
    }

    private static StoreScene begin(StoreScene scene, int replicas) {
        scene.controller.scaleTo(replicas);
        scene.recover();
        scene.stage.passUpTo(5_000);
        if (replicas == 2) {
            TwoVoters.awaitBothNamed(scene);
        }
        return scene;
    }

    /**
     * The leader acknowledges a write and dies before the follower has heard of the commit. The store is away for longer than the window, so
     * the follower may not continue alone. The next group must have that write, whether the follower begins it or stops in order.
     */
    private static void crashDuringAnOutage(StoreScene scene) {
        Instance leader = scene.leader();
        Instance follower = scene.allBut(leader).get(0);
        scene.keepWrites(() -> {
            boolean[] isAcknowledged = {false};
            scene.world.longestTravel(Stage.nanos(100));
            leader.process()
                    .after(
                            0,
                            () -> leader.client()
                                    .write()
                                    .doOnNext(applied -> isAcknowledged[0] = true)
                                    .onErrorComplete()
                                    .subscribe());
            scene.stage.awaitMoment(1_000, () -> isAcknowledged[0]);
            scene.store.fail(scene.anyOutage());
            scene.faults.moveTo(follower, 1, false);
            scene.lose(List.of(leader));
            scene.stage.pass(scene.world.between(0, 12_000));
            scene.store.heal();
            if (scene.world.percent(40)) {
                scene.stage.passUpTo(5_000);
                scene.controller.stop(follower);
                scene.awaitStops();
            }
            scene.stage.count(Reached.CRASH_DURING_AN_OUTAGE);
        });
    }

    /** The store answers each call of an instance after more than a second. The leader must outlast its follower. */
    private static void crashBesideASlowStore(StoreScene scene) {
        Instance leader = scene.leader();
        scene.keepGroup("only one of two instances had a fault", () -> {
            scene.store.slowDown(scene.world.between(1_000, 1_300));
            scene.stage.pass(scene.world.between(0, 12_000));
            scene.lose(scene.allBut(leader));
            // The window is over by then. Finding the end of the log takes further calls, which would outlast the
            // lease.
            scene.stage.pass(5_000);
            scene.store.slowDown(300);
            scene.stage.expect(
                    "the survivor continues alone",
                    12_000,
                    () -> leader.leads()
                            && leader.node().membership().members().stream().anyMatch(Member::learner));
            scene.stage.count(Reached.CRASH_BESIDE_A_SLOW_STORE);
        });
    }
}
