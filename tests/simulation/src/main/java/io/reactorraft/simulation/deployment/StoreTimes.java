package io.reactorraft.simulation.deployment;

import io.reactorraft.Alarm;
import java.util.List;

/** The events for which the manual promises a time or a number of calls. Each begins with a whole group, and needs exact wall clocks. */
final class StoreTimes {
    private StoreTimes() {}

    /** No instance runs. */
    static void start(StoreScene scene, int instances) {
        scene.passUntilFiringIsDueIn(2_000);
        for (int started = 0; started < instances; started++) {
            scene.controller.start();
        }
        scene.expectFiring("a start", 3_000);
    }

    static boolean orderlyRestart(StoreScene scene) {
        scene.keepWrites(() -> {
            scene.stopAll();
            scene.awaitStops();
            start(scene, scene.controller.replicas());
        });
        return true;
    }

    /**
     * The other instance has a lock, and stops a moment after its leader. If that instance has announced its stop
     * before, the leader has no successor, and must itself take the lock back.
     */
    static boolean leaderStopsFirst(StoreScene scene) {
        Instance leader = scene.leader();
        Instance holder = scene.allBut(leader).get(0);
        scene.holdLock(holder);
        scene.keepWrites(() -> {
            long moment = scene.world.between(2, 20);
            if (scene.world.percent(70)) {
                scene.controller.stop(holder, Stage.nanos(1_000 + moment));
                scene.stage.pass(1_000);
            }
            scene.controller.stop(leader, 0);
            scene.stage.pass(moment);
            scene.stage.staying().forEach(each -> scene.controller.stop(each, 0));
            scene.awaitStops();
            start(scene, scene.controller.replicas());
        });
        return true;
    }

    static boolean leaderIsKilled(StoreScene scene) {
        scene.keepGroup("a majority of the voters has stayed", () -> {
            scene.stage.pass(1_000);
            scene.passUntilFiringIsDueIn(200);
            scene.controller.kill(scene.leader());
            scene.expectFiring("the leader's death", 2_000);
        });
        return true;
    }

    /** A newcomer must neither beat the survivor, nor wait for it for ever. */
    static boolean majorityDies(StoreScene scene) {
        Line kept = scene.write();
        scene.stage.pass(500);
        scene.loseAllButAFollower();
        if (scene.world.percent(70)) {
            scene.controller.start();
        }
        scene.expectFiring("the death of a majority", 30_000);
        scene.recoverWith(kept);
        return true;
    }

    static boolean allDie(StoreScene scene) {
        Line saved = scene.write();
        scene.lose(scene.stage.running());
        boolean hasErrors = scene.world.percent(50);
        scene.store.fail(hasErrors ? SimulatedStore.Fault.RARE_ERRORS : SimulatedStore.Fault.NONE);
        scene.controller.start();
        scene.expectFiring("the death of all", hasErrors ? 50_000 : 30_000);
        scene.recoverWith(saved);
        return true;
    }

    /** The record's age spares the next instance the wait. If all ports refuse, that instance does not watch the record either. */
    static boolean allDiedLongAgo(StoreScene scene) {
        scene.store.tellAge();
        scene.stage.pass(12_000);
        Line saved = scene.write();
        boolean portsRefuse = scene.world.percent(50);
        scene.stage.running().forEach(portsRefuse ? scene.controller::kill : scene.controller::vanish);
        scene.stage.pass(60_000);
        scene.controller.start();
        long millis = (portsRefuse ? 2_000 : 4_000) + scene.stage.setup().firstCommitDelayMillis();
        scene.expectFiring("a start long after the death of all", millis);
        scene.recoverWith(saved);
        return true;
    }

    /** A firing is due while the lease still holds. It has to be made up. */
    static boolean longOutage(StoreScene scene) {
        scene.stage.pass(1_000);
        scene.passUntilFiringIsDueIn(scene.world.between(200, 3_000));
        scene.keepGroup("only the store was away", () -> {
            scene.store.fail(scene.world.percent(30) ? SimulatedStore.Fault.READ_ONLY : scene.anyOutage());
            scene.stage.pass(scene.world.percent(25) ? 120_000 : scene.world.between(25_000, 45_000));
            scene.stage.expect(
                    "all have the alarm NO_LEASE",
                    0,
                    () -> scene.stage.running().stream().allMatch(each -> each.hasAlarm(Alarm.Kind.NO_LEASE)));
            scene.store.heal();
            scene.expectFiring("the return of the store", 5_000);
            scene.stage.expect("the outage uses no firing up", 0, () -> scene.firings.brokenOffOf(Firings.OFTEN) == 0);
        });
        return true;
    }

    /** One instance stands still from its start, and another is cut off from the members. */
    static boolean stuckNewcomers(StoreScene scene) {
        scene.keepGroup("no member had a fault", () -> {
            scene.controller.start().pause(Stage.nanos(30_000));
            Instance cutOff = scene.controller.start();
            scene.faults.moveTo(cutOff, 1, scene.world.percent(50));
            for (int firing = 0; firing < 7; firing++) {
                scene.expectFiring("the last run", Firings.OFTEN_MILLIS + 500);
            }
            scene.stage.expect(
                    "an instance without the state is not ready",
                    0,
                    () -> !cutOff.status().readyToServe());
        });
        return true;
    }

    /** Locks go on meanwhile, since they cost no call. */
    static boolean idle(StoreScene scene) {
        scene.stopRequests();
        for (String job : List.of(Firings.OFTEN, Firings.SELDOM)) {
            scene.succeed("a pause", instance -> scene.firings.pause(instance, job, true));
        }
        scene.write();
        scene.stage.pass(16_000); // an open run ends
        long before = scene.store.calls();
        scene.stage.pass(10_000);
        long calls = scene.store.calls() - before;
        if (calls > 20) {
            scene.world.violation("an idle group makes " + calls + " calls in 10 s");
        }
        return true;
    }
}
