package io.reactorraft.simulation.deployment;

import io.reactorraft.testkit.SimulationReport;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One seed of instances that meet in a store. Odd seeds play the scenarios in turn, and even seeds two {@link StoreSteps}. */
public final class StoreRun {
    private static final int ANY_SIZE = 0;

    private static final List<Scenario> SCENARIOS = List.of(
            new Scenario(Reached.OUTCOME_MEETS_ANOTHER_OWNER, 3, false, JobRaces::outcomeMeetsAnotherOwner),
            new Scenario(Reached.OUTCOME_OUTLASTS_AN_OUTAGE, ANY_SIZE, false, JobRaces::outcomeOutlastsAnOutage),
            new Scenario(Reached.CLAIMS_RACE_THE_LOG, 3, false, JobRaces::claimsRaceTheLog),
            new Scenario(Reached.OUTCOME_OUTLASTS_ITS_GROUP, ANY_SIZE, false, JobRaces::outcomeOutlastsItsGroup),
            new Scenario(Reached.OUTCOME_MEETS_ITS_OWN_JOB, 1, false, JobRaces::outcomeOutlastsAnOutage),
            new Scenario(Reached.ORDERLY_RESTART, ANY_SIZE, true, StoreTimes::orderlyRestart),
            new Scenario(Reached.LEADER_STOPS_FIRST, 2, true, StoreTimes::leaderStopsFirst),
            new Scenario(Reached.LEADER_OF_THREE_KILLED, 3, true, StoreTimes::leaderIsKilled),
            new Scenario(Reached.MAJORITY_DIES, 3, true, StoreTimes::majorityDies),
            new Scenario(Reached.ONE_OF_TWO_DIES, 2, true, TwoVoters::eitherDies),
            new Scenario(Reached.BOTH_OF_TWO_ASK, 2, false, TwoVoters::bothAsk),
            new Scenario(Reached.ONE_FAULT_OF_TWO_AT_A_TIME, 2, false, TwoVoters::oneFaultAtATime),
            new Scenario(Reached.FOLLOWER_OF_TWO_TAKES_NO_ENTRIES, 2, false, TwoVoters::followerTakesNoEntries),
            new Scenario(
                    Reached.FOLLOWER_OF_TWO_DIES_BEFORE_A_PROMOTION, 2, false, TwoVoters::followerDiesBeforeAPromotion),
            new Scenario(Reached.ALL_DIE, ANY_SIZE, true, StoreTimes::allDie),
            new Scenario(Reached.ALL_DIED_LONG_AGO, ANY_SIZE, true, StoreTimes::allDiedLongAgo),
            new Scenario(Reached.MEMBERS_GET_THE_STORE_LAST, ANY_SIZE, false, StoreRaces::membersGetTheStoreLast),
            new Scenario(Reached.NEWCOMER_TRUSTS_THE_AGE, ANY_SIZE, false, StoreRaces::newcomerTrustsTheAge),
            new Scenario(Reached.LONG_OUTAGE, ANY_SIZE, true, StoreTimes::longOutage),
            new Scenario(Reached.STUCK_NEWCOMERS, ANY_SIZE, true, StoreTimes::stuckNewcomers),
            new Scenario(Reached.IDLE_GROUP, 7, true, StoreTimes::idle),
            new Scenario(Reached.SURVIVOR_HANGS, 3, false, StoreRaces::survivorHangs),
            new Scenario(Reached.LEADER_OF_TWO_LACKS_THE_STORE, 2, false, StoreRaces::leaderAloneLacksTheStore),
            new Scenario(Reached.LEADER_OF_FOUR_LACKS_THE_STORE, 4, false, StoreRaces::leaderAloneLacksTheStore),
            new Scenario(
                    Reached.TAKEOVER_RACES_THE_FIRST_RENEWAL,
                    ANY_SIZE,
                    false,
                    StoreRaces::takeoverRacesTheFirstRenewal),
            new Scenario(Reached.LIVING_GROUP_REPLACED, ANY_SIZE, false, StoreRaces::livingGroupIsReplaced),
            new Scenario(Reached.RENEWAL_ANSWERED_LATE, 1, false, StoreRaces::renewalIsAnsweredLate),
            new Scenario(Reached.LEADER_SLEEPS, 1, false, StoreRaces::leaderSleeps),
            new Scenario(Reached.CUT_OFF_LEARNER_HOLDS_A_LOCK, 1, false, StoreRaces::cutOffLearnerHoldsALock),
            new Scenario(Reached.LONG_SESSION_OPENS, 1, false, StoreRaces::longSessionOpens),
            new Scenario(Reached.CLAIM_LANDS_LATE, ANY_SIZE, false, StoreRaces::claimLandsLate),
            new Scenario(Reached.DEPOSED_LEADER_REACHES_THE_STORE, 3, false, StoreRaces::deposedLeaderRenews),
            new Scenario(Reached.SURVIVOR_LAGS, 2, false, StateRaces::survivorLags),
            new Scenario(Reached.SURVIVORS_DIFFER, 4, false, StateRaces::survivorsDiffer),
            new Scenario(Reached.SURVIVOR_STOPPED, 3, false, StateRaces::survivorIsStopped),
            new Scenario(Reached.MAP_OUTLASTS_A_CRASH, ANY_SIZE, false, StateRaces::mapOutlastsACrash),
            new Scenario(Reached.FOUNDER_DIES, ANY_SIZE, false, StateRaces::founderDies),
            new Scenario(Reached.TAKEOVER_NOT_ANSWERED, ANY_SIZE, false, StateRaces::takeoverIsNotAnswered),
            new Scenario(Reached.SAVE_LANDS_LATE, 3, false, StateRaces::saveLandsLate),
            new Scenario(Reached.CLOCKS_JUMP, ANY_SIZE, false, StateRaces::clocksJump),
            new Scenario(Reached.CLAIMS_OUTLAST_A_CRASH, ANY_SIZE, false, StateRaces::claimsOutlastACrash),
            new Scenario(Reached.OUTCOME_OUTLASTS_A_CRASH, ANY_SIZE, false, StateRaces::outcomeOutlastsACrash),
            new Scenario(Reached.ALL_DIE_AT_A_CALL, ANY_SIZE, false, LogRaces::allDieAtACall),
            new Scenario(Reached.ROW_RACES_THE_TAKEOVER, 1, false, LogRaces::rowRacesTheTakeover),
            new Scenario(Reached.ROW_LANDS_AFTER_AN_ELECTION, 3, false, LogRaces::rowLandsAfterAnElection),
            new Scenario(Reached.NEXT_LEADER_LACKS_THE_STORE, 3, false, LogRaces::nextLeaderLacksTheStore),
            new Scenario(Reached.LAST_ROWS_LOST, ANY_SIZE, false, LogRaces::lastRowsAreLost),
            new Scenario(Reached.UNREADABLE_RECORD, ANY_SIZE, false, StoreMishaps::unreadable),
            new Scenario(Reached.OLD_COPY_OF_THE_STORE, ANY_SIZE, false, StoreMishaps::oldCopy),
            new Scenario(Reached.STORE_TURNED_BACK, ANY_SIZE, false, StoreMishaps::turnedBack));

    /** @param play answers whether the run has reached what the scenario is about */
    private record Scenario(Reached subject, int instances, boolean isTimed, Predicate<StoreScene> play) {}

    private StoreRun() {}

    /** So many seeds play each scenario once. */
    public static int seedsOfOneRound() {
        return 2 * SCENARIOS.size();
    }

    /** Runs the seed on the caller's thread. {@code story} is told every step; null: nobody is. */
    public static DeploymentRun.Result run(long seed, @Nullable Consumer<String> story) {
        Scenario scenario = seed % 2 == 0 ? null : SCENARIOS.get(Math.floorMod(seed / 2, SCENARIOS.size()));
        SimulatedWorld world = new SimulatedWorld(seed, story);
        StoreScene scene = new StoreScene(world, Setup.withStore(world, scenario != null && scenario.isTimed));
        scene.sendRequests();
        if (scenario == null) {
            playByChance(scene);
        } else {
            play(scene, scenario);
        }
        SimulationReport report = scene.world.report(seed);
        String violation = report.violation() == null || scenario == null
                ? report.violation()
                : scenario.subject + ": " + report.violation();
        return new DeploymentRun.Result(report.events(), report.digest(), Map.copyOf(scene.stage.reached()), violation);
    }

    private static void play(StoreScene scene, Scenario scenario) {
        int instances = scenario.instances == ANY_SIZE ? StoreSteps.anySize(scene) : scenario.instances;
        if (scenario.isTimed) {
            StoreTimes.start(scene, instances);
        }
        scene.controller.scaleTo(instances);
        scene.recover();
        scene.stage.passUpTo(12_000);
        scene.world.tell("scenario", scenario.subject::toString);
        if (!scene.world.hasEnded() && scenario.play.test(scene)) {
            scene.stage.count(scenario.subject);
        }
    }

    private static void playByChance(StoreScene scene) {
        if (scene.world.percent(20)) {
            scene.store.fail(scene.world.oneOf(List.of(SimulatedStore.Fault.values())));
        }
        scene.controller.scaleTo(StoreSteps.anySize(scene));
        scene.stage.passUpTo(15_000);
        scene.recover();
        for (int left = 2; left > 0 && !scene.world.hasEnded(); left--) {
            scene.stage.passUpTo(5_000);
            StoreSteps.any(scene);
        }
        scene.expectFiring("the recovery", scene.recoveryMillis());
        scene.succeed("the list of jobs", scene.firings::audit);
        // A new leader lists the store, and finds what late writes have left.
        scene.stage.pass(scene.stage.reached().containsKey(Reached.LATE_WRITE) ? 45_000 : 0);
        scene.stopAll();
        scene.awaitStops();
        scene.recover();
        scene.stage.expect(
                "the store has no garbage",
                StoreScene.RECOVERY_MILLIS,
                () -> scene.records.inUse().containsAll(scene.store.records().keySet()));
    }
}
