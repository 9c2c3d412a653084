package io.reactorraft.simulation.deployment;

import io.reactorraft.Consistency;
import io.reactorraft.RaftException;
import io.reactorraft.proto.WriteTime;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** Races around the lease that chance seldom finds. Each begins with a whole group, and answers whether the race came about. */
final class StoreRaces {
    private static final long TAKEOVER_MILLIS = 30_000;
    private static final long YIELD_MILLIS = 17_000;

    private StoreRaces() {}

    static boolean survivorHangs(StoreScene scene) {
        Instance survivor = scene.allBut(scene.leader()).get(0);
        Sinks.Empty<Void> returns = Sinks.empty();
        survivor.managed().onMembershipEnd(returns::asMono);
        scene.stage.pass(1_500);
        scene.loseAllButAFollower();
        scene.controller.start();
        scene.expectTakeover(TAKEOVER_MILLIS + YIELD_MILLIS);
        boolean hangs = returns.currentSubscriberCount() > 0;
        returns.tryEmitEmpty();
        scene.recover();
        return hangs;
    }

    static boolean leaderAloneLacksTheStore(StoreScene scene) {
        scene.keepGroup("only the leader could not reach the store", () -> {
            Instance leader = scene.leader();
            // The application waits for a run whose claim cannot be stored.
            Disposable drain = leader.node().beforeHandover(over -> Mono.never());
            scene.store.fail(leader, scene.anyOutage());
            scene.stage.expect(
                    "the leader hands over",
                    12_000,
                    () -> scene.allBut(leader).stream().anyMatch(Instance::leads));
            drain.dispose();
            scene.expectFiring("the handover", 20_000);
        });
        return true;
    }

    /** The newcomer cannot ask the members, and gets the store back a moment before them. The port of a dead member may refuse. */
    static boolean takeoverRacesTheFirstRenewal(StoreScene scene) {
        scene.keepGroup("the store was away for all", () -> {
            List<Instance> followers = scene.allBut(scene.leader());
            scene.stage.running().forEach(each -> scene.store.fail(each, SimulatedStore.Fault.REFUSES));
            if (followers.size() > 1) {
                scene.faults.moveTo(followers.get(0), 1, false); // so that the newcomer hears the refusal
                scene.controller.kill(followers.get(0));
            }
            scene.stage.pass(100);
            scene.controller.startOnSide(1);
            Instance newcomer = startAroundAnOutage(scene);
            scene.stage.pass(1_900);
            scene.store.heal();
            scene.stage.pass(3_000);
            scene.controller.kill(newcomer);
        });
        return true;
    }

    /** The newcomer reaches the members, who get the store back well after it. However old the record is, the newcomer yields. */
    static boolean membersGetTheStoreLast(StoreScene scene) {
        scene.store.tellAge();
        scene.stage.pass(12_000);
        scene.keepGroup("the store was away for all", () -> {
            scene.stage.running().forEach(each -> scene.store.fail(each, SimulatedStore.Fault.REFUSES));
            scene.stage.pass(10_000);
            startAroundAnOutage(scene);
            scene.controller.scaleTo(scene.stage.staying().size()); // or the recovery may stop the only member
            scene.stage.pass(15_000);
        });
        return true;
    }

    /** The instance starts before a long outage, or right after it. Returns at the end of that outage. */
    private static Instance startAroundAnOutage(StoreScene scene) {
        Instance early = scene.world.percent(50) ? scene.controller.start() : null;
        scene.stage.pass(1_000);
        scene.store.fail(scene.anyOutage());
        scene.stage.pass(45_000);
        scene.store.fail(SimulatedStore.Fault.NONE);
        return early == null ? scene.controller.start() : early;
    }

    /** A living group is cut off, and a newcomer knows only by the record since when. The record must not look older than it is. */
    static boolean newcomerTrustsTheAge(StoreScene scene) {
        scene.store.tellAge();
        scene.stage.pass(12_000);
        List<Instance> members = scene.stage.running();
        scene.holdLock(scene.world.oneOf(members));
        scene.stage.pass(scene.world.between(1_000, 5_000));
        if (scene.world.percent(33)) {
            members.forEach(each -> scene.store.runOldRelease(each.process()));
            scene.stage.pass(30_000);
        } else if (scene.world.percent(60)) {
            scene.store.fail(SimulatedStore.Fault.REFUSES);
            scene.stage.pass(1_500);
            scene.store.shiftClock(Duration.ofMinutes(scene.world.percent(90) ? 10 : -10));
            scene.store.fail(SimulatedStore.Fault.NONE);
        }
        long renewals = scene.records.latest().getRenewals();
        scene.stage.awaitMoment(2_000, () -> scene.records.latest().getRenewals() > renewals);
        long renewed = scene.world.now();
        requireYoung(scene);
        long lasts = (long) scene.records.latest().getLeaseMillis()
                + scene.records.latest().getHoldMillis();
        members.forEach(scene::isolate);
        scene.stage.pass(scene.world.between(0, 15_000));
        scene.controller.start();
        scene.expectTakeover(TAKEOVER_MILLIS);
        if (scene.world.now() - renewed < Stage.nanos(lasts * 96 / 100)) { // the newcomer's clock may be fast
            scene.world.violation("a group is replaced while its holders may still work");
        }
        askAll(scene, members);
        scene.stage.pass(3_000);
        scene.recover();
        return true;
    }

    /** The record was written at this moment, and a call takes milliseconds. */
    private static void requireYoung(StoreScene scene) {
        WriteTime written = scene.records.latest().getWritten();
        long version = Objects.requireNonNull(scene.store.records().get(SimulatedStore.RECORD))
                .version();
        if (written.getVersion() == version && scene.store.now().toEpochMilli() - written.getStoreMillis() > 500) {
            scene.world.violation("a renewal looks older than it is");
        }
    }

    /** The members reach each other, and neither the store nor the newcomer. */
    static boolean livingGroupIsReplaced(StoreScene scene) {
        List<Instance> members = scene.stage.running();
        scene.holdLock(scene.world.oneOf(members));
        if (scene.world.percent(50)) {
            scene.store.hold(
                    write -> members.stream().anyMatch(each -> each.process().equals(write.by())));
            scene.stage.awaitMoment(2_000, scene.store::holdsAny);
        }
        members.forEach(scene::isolate);
        scene.controller.start();
        scene.expectTakeover(TAKEOVER_MILLIS);
        scene.store.release();
        askAll(scene, members);
        scene.stage.pass(3_000);
        scene.recover();
        return true;
    }

    private static void askAll(StoreScene scene, List<Instance> members) {
        for (Instance member : members) {
            member.process()
                    .after(
                            scene.stage.nanosUpTo(100),
                            () -> Flux.just(
                                            member.client().write(),
                                            member.client().read(Consistency.LINEARIZABLE),
                                            member.client().read(Consistency.LEASE))
                                    .flatMap(request -> request.onErrorComplete(RaftException.class))
                                    .subscribe());
        }
    }

    /** The leader stands still between a renewal and its answer, until another group has begun. */
    static boolean renewalIsAnsweredLate(StoreScene scene) {
        Instance leader = scene.leader();
        long before = scene.records.latest().getRenewals();
        boolean isRenewed =
                scene.stage.awaitMoment(2_000, () -> scene.records.latest().getRenewals() > before);
        leader.pause(Stage.nanos(TAKEOVER_MILLIS));
        scene.isolate(leader);
        scene.controller.start();
        scene.expectTakeover(TAKEOVER_MILLIS);
        scene.stage.await(TAKEOVER_MILLIS, () -> !leader.standsStill());
        askAll(scene, List.of(leader));
        scene.stage.pass(2_000);
        scene.recover();
        return isRenewed;
    }

    /** The leader's monotonic clock misses the takeover. No lock is safe against that, so the leader ends right after its answers. */
    static boolean leaderSleeps(StoreScene scene) {
        Instance leader = scene.leader();
        leader.suspend(Stage.nanos(TAKEOVER_MILLIS));
        scene.isolate(leader);
        scene.controller.start();
        scene.expectTakeover(TAKEOVER_MILLIS);
        askAll(scene, List.of(leader));
        boolean wakes =
                scene.stage.awaitMoment(TAKEOVER_MILLIS, () -> leader.process().pausedForNanos() == 0);
        scene.stage.pass(4);
        scene.controller.kill(leader);
        scene.recover();
        return wakes;
    }

    /** With a long session, the learner is removed before the last member stops. */
    static boolean cutOffLearnerHoldsALock(StoreScene scene) {
        Instance voter = scene.leader();
        boolean isRemoved = scene.world.percent(50);
        Instance learner = scene.startWithSession(Duration.ofSeconds(isRemoved ? 75 : 20));
        scene.holdLock(learner);
        scene.isolate(learner);
        if (isRemoved) {
            scene.stage.expect(
                    "the silent learner is removed",
                    50_000,
                    () -> voter.node().membership().members().size() == 1);
        }
        scene.controller.stop(voter);
        scene.awaitStops();
        boolean races = scene.records.latest().getLeaseMillis() == 0
                && scene.checks.holders().countOf("of " + learner.name()) == 1;
        scene.controller.start();
        scene.expectFiring("the end of the group", 85_000);
        scene.recover();
        return races;
    }

    /** The group dies at the first grant of a long session. The store takes no write for a while before that. */
    static boolean longSessionOpens(StoreScene scene) {
        Duration session = Duration.ofSeconds(scene.world.percent(10) ? 600 : 60);
        Instance holder = scene.startWithSession(session);
        scene.store.hold(SimulatedStore.Write::isOfRecord);
        scene.world.after(Stage.nanos(2_500), () -> {
            if (scene.stage.running().stream().anyMatch(Instance::leads)) {
                scene.store.release();
            }
        });
        scene.holdLock(holder);
        scene.isolate(holder);
        scene.lose(scene.allBut(holder));
        scene.store.hold(write -> false);
        scene.controller.start();
        scene.expectTakeover(session.toMillis() * 104 / 100 + TAKEOVER_MILLIS);
        scene.stage.pass(3_000);
        scene.recover();
        return true;
    }

    /** The write with a claim lands around the takeover, and its sender lives on. */
    static boolean claimLandsLate(StoreScene scene) {
        Instance leader = scene.leader();
        scene.stage.pass(1_000);
        scene.store.hold(
                write -> write.by().equals(leader.process()) && StoredRecords.hasOpenRun(write, Firings.OFTEN));
        boolean isHeld = scene.stage.awaitMoment(20_000, scene.store::holdsAny);
        scene.stage.running().forEach(scene::isolate);
        scene.controller.start();
        if (scene.world.percent(50)) {
            scene.expectTakeover(TAKEOVER_MILLIS);
        } else {
            scene.stage.pass(scene.world.between(20_000, 26_000));
        }
        scene.store.release();
        scene.expectFiring("a late claim", TAKEOVER_MILLIS + 10_000);
        scene.recover();
        return isHeld;
    }

    /** The old leader still reaches the store, and does not know yet that another one leads. */
    static boolean deposedLeaderRenews(StoreScene scene) {
        Instance leader = scene.leader();
        scene.keepGroup("a majority of the voters has stayed", () -> {
            scene.faults.moveTo(leader, 1, false);
            leader.pause(Stage.nanos(scene.world.between(0, 5_000)));
            scene.stage.pass(7_000);
        });
        return true;
    }
}
