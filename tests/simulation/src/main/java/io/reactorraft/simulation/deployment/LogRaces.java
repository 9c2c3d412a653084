package io.reactorraft.simulation.deployment;

import io.reactorraft.proto.GroupOrigin;
import io.reactorraft.proto.StoredLog;
import io.reactorraft.spi.GroupStore;
import java.util.List;
import java.util.Map;

/** Races around the stored log, which {@link Durability} judges. Each begins with a whole group, and answers whether the race came about. */
final class LogRaces {

    private static final long TAKEOVER_MILLIS = 45_000;

    private LogRaces() {}

    /** All die under load right after some call has taken effect. So does the next instance, during its takeover or its first snapshot. */
    static boolean allDieAtACall(StoreScene scene) {
        for (int left = 3; left > 0 && !scene.world.hasEnded(); left--) {
            for (int writes = 0; writes < 30; writes++) {
                scene.stage.running().forEach(each -> write(each, scene.stage.nanosUpTo(200)));
            }
            dieAfterCalls(scene, 40);
            scene.controller.start();
            scene.stage.pass(scene.world.percent(50) ? 0 : 7_000);
            if (scene.world.percent(50)) {
                scene.expectTakeover(TAKEOVER_MILLIS + scene.recoveryMillis());
            }
            dieAfterCalls(scene, 12);
            scene.recover();
        }
        return true;
    }

    private static void dieAfterCalls(StoreScene scene, long most) {
        long last = scene.store.effects() + scene.world.between(1, most);
        scene.stage.awaitMoment(10_000, () -> scene.store.effects() >= last);
        scene.lose(scene.stage.running());
    }

    private static void write(Instance instance, long afterNanos) {
        instance.process()
                .after(
                        afterNanos,
                        () -> instance.client().write().onErrorComplete().subscribe());
    }

    private static boolean holdRowOf(StoreScene scene, Instance leader) {
        scene.store.hold(write -> write.isOfLog() && write.by().equals(leader.process()));
        write(leader, 0);
        return scene.stage.awaitMoment(5_000, scene.store::holdsAny);
    }

    /**
     * The leader stands still while its row is on its way. The row lands just before the next instance first writes, right after
     * its takeover, or after it has removed the old log.
     */
    static boolean rowRacesTheTakeover(StoreScene scene) {
        Instance leader = scene.leader();
        boolean isHeld = holdRowOf(scene, leader);
        leader.pause(Stage.nanos(TAKEOVER_MILLIS));
        scene.isolate(leader);
        Instance next = scene.controller.start();
        if (scene.world.percent(50)) {
            boolean[] writes = {false};
            scene.store.hold(write -> {
                writes[0] |= write.by().equals(next.process());
                return true;
            });
            scene.stage.awaitMoment(TAKEOVER_MILLIS, () -> writes[0]);
        } else if (scene.world.percent(70)) {
            GroupOrigin group = scene.records.latest().getOrigin();
            scene.stage.awaitMoment(
                    TAKEOVER_MILLIS, () -> !scene.records.latest().getOrigin().equals(group));
        } else {
            scene.expectTakeover(TAKEOVER_MILLIS);
            scene.stage.passUpTo(2_000);
        }
        scene.store.release();
        scene.stage.await(TAKEOVER_MILLIS, () -> !leader.standsStill());
        scene.recover();
        return isHeld;
    }

    /** The row of a deposed leader meets those of the next leader. */
    static boolean rowLandsAfterAnElection(StoreScene scene) {
        Instance leader = scene.leader();
        boolean isHeld = holdRowOf(scene, leader);
        scene.faults.moveTo(leader, 1, false);
        long term = scene.records.latest().getTerm();
        scene.stage.awaitMoment(10_000, () -> scene.records.latest().getTerm() > term);
        scene.stage.passUpTo(20);
        scene.store.release();
        scene.stage.await(10_000, () -> !leader.leads());
        scene.write();
        scene.lose(scene.stage.running());
        scene.recover();
        return isHeld;
    }

    /** Only one follower reaches the store, and a write waits. Whoever is elected has to hand over to that follower. */
    static boolean nextLeaderLacksTheStore(StoreScene scene) {
        Instance leader = scene.leader();
        List<Instance> followers = scene.allBut(leader);
        scene.keepGroup("a follower has reached the store", () -> {
            scene.store.fail(leader, SimulatedStore.Fault.REFUSES);
            scene.store.fail(followers.get(0), SimulatedStore.Fault.REFUSES);
            write(leader, 0);
            scene.stage.pass(500);
            scene.controller.kill(leader);
            scene.stage.expect("the follower that reaches the store leads", 15_000, followers.get(1)::leads);
        });
        return true;
    }

    /** A failover loses the last rows, but no renewal. The group lives on for a moment, with or without further writes, and then dies. */
    static boolean lastRowsAreLost(StoreScene scene) {
        scene.stopRequests();
        scene.stage.pass(2_000);
        Map<String, GroupStore.Versioned> records = scene.store.records();
        for (int tries = 0; tries < 10; tries++) {
            StoredLog log = scene.records.latest().getLog();
            Line written = scene.write();
            if (scene.records.latest().getLog().equals(log) && removeUnnamedRows(records, log)) {
                scene.stage.sourceHasLied(true);
                if (scene.world.percent(50)) {
                    written = scene.write();
                } else {
                    scene.stage.pass(3_000);
                }
                scene.lose(scene.stage.running());
                scene.recoverWith(written);
                return true;
            }
            scene.stage.pass(1_000);
        }
        return false;
    }

    /** The store comes back from an outage with a log that ends in another history. The leader must add nothing to that log. */
    static void logEndsWithAnotherEntry(StoreScene scene) {
        Instance leader = scene.leader();
        Line written = scene.write();
        scene.store.fail(SimulatedStore.Fault.REFUSES);
        write(leader, 0); // its failure makes the leader look for the end of the log again
        scene.stage.pass(scene.world.between(500, 2_000));
        scene.records.endLogWithAnotherEntry();
        scene.stage.sourceHasLied(true);
        String rows = StoredRecords.nameOf(scene.records.latest().getLog(), 0).replaceFirst("0$", "");
        scene.store.watchConfirmed(row -> {
            if (row.name().startsWith(rows)) {
                scene.world.violation("a leader continues a log that ends with an entry which it lacks");
            }
        });
        scene.store.heal();
        scene.stage.pass(3_000);
        scene.recoverWith(written);
    }

    private static boolean removeUnnamedRows(Map<String, GroupStore.Versioned> records, StoredLog log) {
        long row = log.getLastRow() + 1;
        while (records.remove(StoredRecords.nameOf(log, row)) != null) {
            row++;
        }
        return row > log.getLastRow() + 1;
    }
}
