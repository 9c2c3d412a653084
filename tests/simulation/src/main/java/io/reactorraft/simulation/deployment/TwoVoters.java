package io.reactorraft.simulation.deployment;

import io.reactorraft.Member;
import io.reactorraft.coordination.proto.RunOutcome;
import java.util.List;

/** Faults of one of two instances. The group has to go on, with every acknowledged write. Each begins with a whole group of two. */
final class TwoVoters {

    private static final String REASON = "only one of two instances had a fault";

    private TwoVoters() {}

    /** The survivor may be the leader or the follower. It keeps its lock, and its open run ends with its own outcome. */
    static boolean eitherDies(StoreScene scene) {
        Runs.Run run = JobRaces.request(scene, scene.leader(), 12_000, RunOutcome.RUN_SUCCEEDED);
        if (run == null) {
            return false;
        }
        Instance survivor = run.instance();
        Instance victim = scene.allBut(survivor).get(0);
        Instance leader = scene.world.percent(60) ? victim : survivor;
        scene.recovery.succeed(
                "a handover",
                () -> scene.leader().node().transferLeadership(leader.node().id()));
        scene.holdLock(survivor);
        scene.keepGroup(REASON, () -> {
            scene.stage.pass(1_500);
            scene.passUntilFiringIsDueIn(200);
            boolean portRefuses = scene.world.percent(50);
            if (portRefuses) {
                scene.controller.kill(victim);
            } else {
                scene.controller.vanish(victim);
            }
            scene.expectFiring("the death of one of two", portRefuses ? 1_000 : 3_000);
            scene.firings.runs().expectOutcome(run, 20_000);
            scene.stage.pass(20_000);
            scene.stage.expect(
                    "the survivor keeps its lock",
                    0,
                    () -> scene.checks.holders().countOf("of " + survivor.name()) == 1);
        });
        return true;
    }

    /** One fault after another, each as soon as the record names both voters again. The store may be slow, and a third instance may come. */
    static boolean oneFaultAtATime(StoreScene scene) {
        for (int left = 4; left > 0 && !scene.world.hasEnded(); left--) {
            awaitBothNamed(scene);
            scene.keepGroup(REASON, () -> {
                scene.store.fail(scene.world.oneOf(List.of(
                        SimulatedStore.Fault.NONE, SimulatedStore.Fault.BUSY, SimulatedStore.Fault.RARE_ERRORS)));
                List<Instance> both = scene.stage.running();
                hit(scene, scene.world.oneOf(both));
                if (scene.world.percent(25)) {
                    scene.controller.start();
                }
                askBoth(scene, both);
            });
        }
        return true;
    }

    private static void hit(StoreScene scene, Instance victim) {
        switch ((int) scene.world.between(0, 3)) {
            case 0 -> victim.pause(scene.stage.nanosUpTo(6_000));
            case 1 -> scene.isolate(victim);
            case 2 -> scene.faults.crash(List.of(victim));
            default -> scene.faults.moveTo(victim, 1, scene.world.percent(50));
        }
    }

    /** The two are cut apart, and both ask before either has an answer. In every other round, the follower's write overtakes. */
    static boolean bothAsk(StoreScene scene) {
        for (int round = 0; round < 4 && !scene.world.hasEnded(); round++) {
            boolean followerIsFirst = round % 2 == 0;
            awaitBothNamed(scene);
            Instance leader = scene.leader();
            Instance follower = scene.allBut(leader).get(0);
            scene.keepGroup(REASON, () -> {
                scene.store.hold(write -> !followerIsFirst || write.by().equals(leader.process()));
                scene.faults.moveTo(follower, 1, scene.world.percent(50));
                scene.stage.awaitMoment(
                        1_400, () -> scene.records.latest().getWhole().getIdsCount() == 1);
                scene.store.release();
                scene.store.hold(write -> write.by().equals(follower.process()));
                scene.stage.pass(300);
                scene.store.release();
                askBoth(scene, List.of(leader, follower));
            });
        }
        return true;
    }

    private static void askBoth(StoreScene scene, List<Instance> both) {
        for (int left = 20; left > 0; left--) {
            both.forEach(each -> each.process().after(0, each.client()::sendAny));
            scene.stage.passUpTo(800);
        }
    }

    /** The follower vanishes while a third instance is about to get its vote. */
    static boolean followerDiesBeforeAPromotion(StoreScene scene) {
        Instance leader = scene.leader();
        Instance follower = scene.allBut(leader).get(0);
        awaitBothNamed(scene);
        scene.controller.start();
        boolean isLetIn = scene.stage.awaitMoment(
                10_000, () -> leader.node().membership().members().size() == 3);
        scene.keepGroup(REASON, () -> scene.controller.vanish(follower));
        return isLetIn;
    }

    /** The follower answers heartbeats, and its log takes nothing. */
    static boolean followerTakesNoEntries(StoreScene scene) {
        Instance leader = scene.leader();
        Instance follower = scene.allBut(leader).get(0);
        scene.keepGroup(REASON, () -> {
            follower.disk().fill();
            scene.write();
            scene.stage.expect(
                    "the follower loses its vote",
                    5_000,
                    () -> leader.node().membership().members().stream().anyMatch(Member::learner));
            scene.stage.expect(
                    "the record names nobody",
                    2_000,
                    () -> scene.records.latest().getWhole().getIdsCount() == 0);
            follower.disk().makeRoom();
        });
        return true;
    }

    /** Until then, a crash of the leader ends the group. */
    static void awaitBothNamed(StoreScene scene) {
        scene.stage.pass(500);
        scene.stage.expect(
                "the record names both voters",
                2_000,
                () -> scene.stage.running().stream()
                        .allMatch(each -> scene.records
                                .latest()
                                .getWhole()
                                .getIdsList()
                                .contains(each.node().id())));
    }
}
