package io.reactorraft.simulation.deployment;

import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.JobStatus;
import io.reactorraft.coordination.SharedMap;
import java.time.Duration;
import java.util.List;
import reactor.core.publisher.Mono;

/** Races around what the next group inherits from a store. Each begins with a whole group, and answers whether the race came about. */
final class StateRaces {
    private static final long TAKEOVER_MILLIS = 30_000;

    private StateRaces() {}

    static boolean survivorLags(StoreScene scene) {
        Instance voter = scene.leader();
        Instance survivor = scene.allBut(voter).get(0);
        scene.faults.moveTo(survivor, 1, false);
        Line saved = scene.write();
        boolean lags = !survivor.ledger().whole("a race").includes(saved);
        scene.lose(List.of(voter));
        scene.expectTakeover(TAKEOVER_MILLIS);
        scene.recoverWith(saved);
        return lags;
    }

    /** The survivors of a lost majority differ, and the best one is slow to reach the store. */
    static boolean survivorsDiffer(StoreScene scene) {
        List<Instance> followers = scene.allBut(scene.leader());
        Instance lagging =
                followers.stream().filter(each -> !each.votes()).findFirst().orElseThrow();
        Instance best = followers.stream().filter(Instance::votes).findFirst().orElseThrow();
        scene.stage.pass(1_500);
        scene.faults.moveTo(lagging, 1, false);
        Line kept = scene.write();
        scene.stage.pass(500);
        // The machine of a killed leader would still deliver what the lagging member lacks.
        scene.allBut(best).stream().filter(Instance::votes).toList().forEach(scene.controller::vanish);
        scene.faults.heal();
        scene.store.hold(write -> write.by().equals(best.process()));
        boolean isSlow = scene.stage.await(TAKEOVER_MILLIS, scene.store::holdsAny);
        scene.stage.pass(2_500);
        scene.recoverWith(kept);
        return isSlow;
    }

    /** A rollout stops the survivor while it waits for the lease of the dead voters. */
    static boolean survivorIsStopped(StoreScene scene) {
        Line kept = scene.write();
        scene.stage.pass(500);
        scene.loseAllButAFollower();
        scene.stage.pass(scene.world.between(0, 27_000));
        scene.stopAll();
        scene.recoverWith(kept);
        return true;
    }

    /** Only the shared map changes before all die. */
    static boolean mapOutlastsACrash(StoreScene scene) {
        scene.stopRequests();
        scene.write();
        scene.succeed("a put", instance -> mapOf(instance).put("key", 1L).thenReturn(true));
        scene.lose(scene.stage.running());
        scene.recover();
        scene.succeed(
                "a get of the saved key", instance -> mapOf(instance).get("key").single());
        return true;
    }

    private static SharedMap<Long> mapOf(Instance instance) {
        return instance.coordination().map("settings", Codec.int64());
    }

    /** Right after its replace, or right after its first write. */
    static boolean founderDies(StoreScene scene) {
        boolean serves = scene.world.percent(50);
        Line saved = serves ? endInOrder(scene) : endOrCrash(scene);
        Instance founder = scene.controller.start();
        scene.expectTakeover(TAKEOVER_MILLIS);
        if (serves) {
            scene.write();
        }
        scene.lose(List.of(founder));
        scene.recoverWith(saved);
        return true;
    }

    /** The founder's replace takes effect, and the founder has given the call up. */
    static boolean takeoverIsNotAnswered(StoreScene scene) {
        Line saved = endInOrder(scene);
        scene.store.hold(SimulatedStore.Write::isOfRecord);
        Instance founder = scene.controller.start();
        boolean isHeld = scene.stage.awaitMoment(TAKEOVER_MILLIS, scene.store::holdsAny);
        scene.stage.pass(3_200);
        scene.store.release();
        // The founder restores its state twice, and must not wait for a lease.
        scene.stage.expect("the founder finds its own replace", 1_500 + 2 * Setup.SLOW_RESTORE_MILLIS, founder::leads);
        scene.recoverWith(saved);
        return isHeld;
    }

    /** A leader that was cut off stops, and its last writes arrive after those of the next leader. */
    static boolean saveLandsLate(StoreScene scene) {
        Instance deposed = scene.leader();
        scene.write();
        scene.faults.moveTo(deposed, 1, false);
        scene.store.hold(write -> write.by().equals(deposed.process()) && (!write.isOfRecord() || deposed.leads()));
        scene.controller.stop(deposed, 0);
        boolean isHeld = scene.stage.await(10_000, scene.store::holdsAny);
        scene.stage.expect(
                "another member leads",
                15_000,
                () -> scene.stage.staying().stream().anyMatch(Instance::leads));
        scene.stage.pass(scene.world.between(2_000, 8_000));
        scene.store.release();
        scene.awaitStops();
        scene.recoverWith(crashAfterAWrite(scene));
        return isHeld;
    }

    /** The clocks of a short-lived group are ahead, and those of the next group far behind. */
    static boolean clocksJump(StoreScene scene) {
        if (scene.world.percent(50)) {
            endInOrder(scene);
            scene.platform.shiftClocks(Duration.ofMinutes(scene.world.between(1, 120)));
            scene.holdLock(scene.controller.start());
        }
        scene.lose(scene.stage.running());
        if (scene.world.percent(50)) {
            scene.stage.pass(100); // the last writes of the dead arrive
            scene.records.deleteStates();
        }
        scene.platform.shiftClocks(Duration.ofMinutes(-scene.world.between(1, 1_200)));
        scene.recover();
        return true;
    }

    /** All die with an open run, right after a pause or a request to run was confirmed. */
    static boolean claimsOutlastACrash(StoreScene scene) {
        scene.stopRequests();
        scene.expectFiring("a whole group", TAKEOVER_MILLIS);
        Instance asked = scene.world.oneOf(scene.stage.running());
        boolean[] isConfirmed = {false};
        Mono<Boolean> command = scene.world.percent(50)
                ? scene.firings.runNow(asked)
                : scene.firings.pause(asked, Firings.SELDOM, true);
        command.onErrorComplete(RaftException.class).subscribe(isKnown -> isConfirmed[0] = isKnown);
        scene.stage.awaitMoment(5_000, () -> isConfirmed[0]);
        scene.lose(scene.stage.running());
        scene.recover();
        return isConfirmed[0];
    }

    /** All die a moment after a run has completed. It must not count as broken off. */
    static boolean outcomeOutlastsACrash(StoreScene scene) {
        scene.expectFiring("a whole group", TAKEOVER_MILLIS);
        long before = scene.firings.completedOf(Firings.OFTEN);
        scene.succeed("a pause", instance -> scene.firings.pause(instance, Firings.OFTEN, true));
        boolean completes = scene.stage.awaitMoment(1_000, () -> scene.firings.completedOf(Firings.OFTEN) > before);
        scene.stage.pass(100);
        scene.lose(scene.stage.running());
        scene.recover();
        scene.succeed(
                "the list of jobs",
                instance -> instance.coordination().admin().jobs().doOnNext(jobs -> {
                    for (JobStatus job : jobs.items()) {
                        JobStatus.Run last = job.lastRun();
                        if (job.id().equals(Firings.OFTEN)
                                && (last == null || last.outcome() != JobStatus.Outcome.SUCCEEDED)) {
                            scene.world.violation("an outcome is forgotten: " + job);
                        }
                    }
                }));
        return completes;
    }

    /** Leaves no instance, and answers a state that is saved. */
    static Line endOrCrash(StoreScene scene) {
        Line saved = scene.world.percent(50) ? crashAfterAWrite(scene) : endInOrder(scene);
        scene.stage.pass(100); // the last writes of the dead arrive
        return saved;
    }

    private static Line endInOrder(StoreScene scene) {
        Line written = scene.write();
        scene.stopAll();
        scene.awaitStops();
        return written;
    }

    private static Line crashAfterAWrite(StoreScene scene) {
        Line saved = scene.write();
        scene.lose(scene.stage.running());
        return saved;
    }
}
