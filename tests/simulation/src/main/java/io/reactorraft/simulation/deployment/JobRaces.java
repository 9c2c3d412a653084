package io.reactorraft.simulation.deployment;

import io.reactorraft.coordination.CoordinationAdmin;
import io.reactorraft.coordination.proto.RunOutcome;
import io.reactorraft.coordination.proto.StoredJob;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Races around the claims and outcomes of runs. Each begins with a whole group, and answers whether the race came about. */
final class JobRaces {
    private static final long TAKEOVER_MILLIS = 30_000;
    private static final long RETRY_MILLIS = 10_000;

    private JobRaces() {}

    /**
     * The run ends after the lease, and all sessions end before the store is back. The job's next firing is due by then. The run's
     * instance comes back a moment after the others. If a write waits for the store, the session may end before the run does, and
     * the race is tried again.
     */
    static boolean outcomeOutlastsAnOutage(StoreScene scene) {
        for (int tries = 0; tries < 5 && !scene.world.hasEnded(); tries++) {
            if (runEndsInAnOutage(scene)) {
                return true;
            }
            scene.recover();
        }
        return false;
    }

    private static boolean runEndsInAnOutage(StoreScene scene) {
        RunOutcome ending = anyEnding(scene);
        Runs runs = scene.firings.runs();
        Runs.Run run = runs.plan(Firings.SELDOM, 9_000, ending);
        if (!scene.stage.awaitMoment(StoreScene.RECOVERY_MILLIS, run::hasBegun)) {
            return false;
        }
        scene.keepGroup("only the store was away", () -> {
            scene.store.fail(SimulatedStore.Fault.REFUSES);
            scene.stage.pass(scene.world.between(20_000, 55_000));
            scene.store.heal();
            run.instance().pause(Stage.nanos(800));
            if (!run.isBrokenOff()) {
                expectOutcomeAndRetry(scene, run, ending);
            }
        });
        return !run.isBrokenOff();
    }

    /** The run's instance is cut off three times. The outcome counts the first time, and then meets a later run, open or broken off. */
    static boolean outcomeMeetsAnotherOwner(StoreScene scene) {
        Runs.Run counts = cutOffUntilBrokenOff(scene);
        if (counts == null) {
            return false;
        }
        scene.faults.heal();
        expectOutcomeAndRetry(scene, counts, RunOutcome.RUN_FAILED);
        scene.recover();
        for (RunOutcome later : List.of(RunOutcome.RUN_SUCCEEDED, RunOutcome.RUN_BROKEN_OFF)) {
            Runs.Run overtaken = cutOffUntilBrokenOff(scene);
            long millis = later == RunOutcome.RUN_SUCCEEDED ? 12_000 : 0;
            if (overtaken == null
                    || request(scene, scene.allBut(overtaken.instance()).get(0), millis, later) == null) {
                return false;
            }
            scene.recover();
        }
        return true;
    }

    /** The members lose the store and a newcomer, which begins the next group. They join that group with the outcome. */
    static boolean outcomeOutlastsItsGroup(StoreScene scene) {
        RunOutcome ending = anyEnding(scene);
        Runs.Run run = request(scene, scene.leader(), scene.world.between(1_000, 10_000), ending);
        if (run == null) {
            return false;
        }
        scene.stage.running().forEach(scene::isolate);
        scene.controller.scaleTo(scene.controller.replicas() + 1);
        scene.expectTakeover(TAKEOVER_MILLIS);
        boolean isClosed = scene.stage.await(TAKEOVER_MILLIS, () -> run.stored() == RunOutcome.RUN_BROKEN_OFF);
        scene.recover();
        expectOutcomeAndRetry(scene, run, ending);
        return isClosed;
    }

    /**
     * The network is slow. At first each write stays on its way for a while, so a follower's claims are applied while a write is under
     * way. Then the leader is cut off when it has stored an entry whose commit no follower has heard of.
     */
    static boolean claimsRaceTheLog(StoreScene scene) {
        Instance first = scene.leader();
        if (scene.firings
                .runs()
                .claimOf(Firings.MANUAL)
                .getOwner()
                .equals(first.node().id())) {
            String heir = scene.allBut(first).get(0).node().id();
            scene.recovery.succeed("a handover", () -> first.node().transferLeadership(heir));
        }
        scene.world.longestTravel(Stage.nanos(100));
        for (int left = 100; left > 0; left--) {
            scene.store.hold(SimulatedStore.Write::isOfRecord);
            // Each of these commands starts a write. A request to run would also refuse the claim that is on its way.
            CoordinationAdmin admin = scene.leader().coordination().admin();
            Mono<Boolean> command = left % 10 == 0 ? scene.firings.runNow(scene.leader()) : admin.resume("no job");
            command.onErrorComplete().subscribe();
            scene.stage.pass(scene.world.between(50, 400));
            scene.store.release();
        }
        Instance leader = scene.leader();
        List<Instance> followers = scene.allBut(leader);
        boolean lags = scene.stage.awaitMoment(TAKEOVER_MILLIS, () -> {
            long stored = scene.records.latest().getClaims().getPosition().getIndex();
            return followers.stream().allMatch(each -> each.node().status().commitIndex() < stored);
        });
        scene.keepGroup("a majority of the voters has stayed", () -> {
            scene.faults.moveTo(leader, 1, false);
            scene.stage.pass(5_000);
        });
        return lags;
    }

    /**
     * Ends the requests by chance, and asks this instance for a run of {@link Firings#MANUAL}. No other run of that job follows, but the
     * retry of a failure. Null: the run does not begin, which is a violation.
     */
    static Runs.@Nullable Run request(StoreScene scene, Instance asked, long millis, RunOutcome ending) {
        Runs runs = scene.firings.runs();
        scene.stopRequests();
        scene.stage.pass(200); // the last request arrives
        scene.stage.expect("the job rests", TAKEOVER_MILLIS, () -> {
            StoredJob job = runs.claimOf(Firings.MANUAL);
            return !job.hasOpen() && job.getRequested() == 0;
        });
        Runs.Run run = runs.plan(Firings.MANUAL, millis, ending);
        scene.recovery.succeed("a request to run", () -> scene.firings.runNow(asked));
        scene.stage.expect("the run begins", TAKEOVER_MILLIS, run::hasBegun);
        return run.hasBegun() ? run : null;
    }

    private static Runs.@Nullable Run cutOffUntilBrokenOff(StoreScene scene) {
        Runs.Run run = request(scene, scene.leader(), 2_000, RunOutcome.RUN_FAILED);
        if (run != null) {
            scene.faults.moveTo(run.instance(), 1, false);
            scene.stage.expect(
                    "the next owner reports the run",
                    TAKEOVER_MILLIS,
                    () -> run.stored() == RunOutcome.RUN_BROKEN_OFF
                            && scene.firings
                                    .runs()
                                    .claimOf(Firings.MANUAL)
                                    .getLast()
                                    .getReported());
        }
        return run;
    }

    private static void expectOutcomeAndRetry(StoreScene scene, Runs.Run run, RunOutcome ending) {
        scene.firings.runs().expectOutcome(run, StoreScene.RECOVERY_MILLIS);
        if (ending == RunOutcome.RUN_FAILED) {
            // A run waits for its own machine's clock, which may be behind while the leader's clock is ahead.
            long behind = 2 * scene.stage.setup().largestSkewMillis();
            scene.firings.runs().expectRetry(run, RETRY_MILLIS + behind);
        }
    }

    private static RunOutcome anyEnding(StoreScene scene) {
        return scene.world.percent(50) ? RunOutcome.RUN_SUCCEEDED : RunOutcome.RUN_FAILED;
    }
}
