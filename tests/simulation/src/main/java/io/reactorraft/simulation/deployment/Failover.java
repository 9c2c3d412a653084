package io.reactorraft.simulation.deployment;

import io.reactorraft.spi.GroupStore;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.List;
import java.util.Map;

/**
 * One failover of the store to an asynchronous standby. The <i>near</i> instances share their zone with the primary, and the <i>far</i>
 * instances share their zone with the standby. There is one primary at a time.
 */
final class Failover {
    /** The election timeout plus 3 s, on a clock that is 3 % slow. */
    private static final long WINDOW_MILLIS = 4_150;

    private final StoreScene scene;
    private final Stage stage;
    private final SimulatedWorld world;
    private final SimulatedStore store;
    private final FailoverChecks checks;
    private Map<String, GroupStore.Versioned> standby = Map.of();

    Failover(StoreScene scene, FailoverChecks checks) {
        this.scene = scene;
        this.stage = scene.stage;
        this.world = scene.world;
        this.store = scene.store;
        this.checks = checks;
        stage.count(
                switch (stage.running().size()) {
                    case 1 -> Reached.FAILOVER_WITH_ONE_REPLICA;
                    case 2 -> Reached.FAILOVER_WITH_TWO_REPLICAS;
                    default -> Reached.FAILOVER_WITH_THREE_REPLICAS;
                });
    }

    /** The link between the zones breaks. Later the primary is lost, the standby is promoted, and the link comes back. */
    void ofZones() {
        if (stage.running().size() == 1 && world.percent(50)) {
            scene.controller.start();
            stage.passUpTo(2_000);
        }
        List<Instance> all = stage.running();
        List<Instance> far = stage.some(all, all.size() == 1 ? world.between(0, 1) : world.between(1, all.size() - 1L));
        stopReplication();
        store.fail(
                world.oneOf(List.of(SimulatedStore.Fault.NONE, SimulatedStore.Fault.NONE, SimulatedStore.Fault.BUSY)));
        world.longestTravel(stage.nanosUpTo(300));
        passBusily(world.percent(70) ? 0 : world.between(0, 3_000));
        int lateness = (int) world.between(0, 3);
        long failoverMillis = failoverMillis();
        // Both voters can win only if the whole failover follows soon after the split.
        long splitMillis = world.percent(failoverMillis < WINDOW_MILLIS ? 85 : 50)
                ? world.between(900, 1_600)
                : world.between(0, world.oneOf(List.of(8_000L, 35_000L)));
        if (lateness == 0) {
            sleepThrough(far, splitMillis + failoverMillis);
        }
        far.forEach(each -> scene.faults.moveTo(each, 1, false));
        if (world.percent(80)) {
            far.forEach(each -> store.fail(each, scene.anyOutage()));
        } else {
            // The far zone still reads the primary, so it may see the write that the standby lacks.
            far.forEach(each -> store.fail(each, SimulatedStore.Fault.READ_ONLY));
        }
        passBusily(splitMillis);
        losePrimary(far, failoverMillis);
        if (lateness == 1) {
            queueWritesOf(far, failoverMillis);
        } else {
            passBusily(failoverMillis);
        }
        promote(far);
    }

    /** The follower takes no entries and loses its vote. It still hears its leader, right up to the promotion of the standby. */
    void besideAStuckFollower() {
        Instance leader = scene.leader();
        List<Instance> far = scene.allBut(leader);
        stopReplication();
        far.get(0).disk().fill();
        scene.write();
        passBusily(world.between(0, 5_000));
        losePrimary(List.of(), WINDOW_MILLIS);
        passBusily(WINDOW_MILLIS);
        scene.faults.moveTo(far.get(0), 1, false);
        far.get(0).disk().makeRoom();
        promote(far);
    }

    /** The standby has the orderly end of a young group, and lacks the next group. So a third group takes the same record over. */
    void afterARestart() {
        for (long restarts = world.between(0, 2); restarts > 0; restarts--) {
            stopAll();
            scene.recover();
        }
        stopAll();
        stopReplication();
        scene.controller.start();
        passBusily(world.between(0, 8_000));
        losePrimary(List.of(), WINDOW_MILLIS);
        passBusily(WINDOW_MILLIS);
        promote(List.of(scene.controller.start()));
    }

    private void stopAll() {
        scene.stopAll();
        scene.awaitStops();
    }

    private void stopReplication() {
        world.tell("store", () -> "no longer replicates to its standby");
        standby = Map.copyOf(store.records());
        checks.standbyLags();
    }

    private long failoverMillis() {
        if (world.percent(30)) {
            return world.percent(40) ? world.between(0, 300) : world.between(600, 2_000);
        }
        return WINDOW_MILLIS + (world.percent(60) ? 0 : world.between(0, 30_000));
    }

    /** The far instances stand still until the promotion. They stop between any two events, so an answer may wait in their queues, and their monotonic clocks may stop. */
    private void sleepThrough(List<Instance> far, long millis) {
        world.longestTravel(Stage.nanos(150));
        stage.pass(world.between(400, 1_400));
        long[] events = {world.between(0, 100)};
        stage.awaitMoment(1_000, () -> events[0]-- == 0);
        long nanos = Stage.nanos(millis + world.between(400, 700));
        boolean isSuspended = world.percent(30);
        far.forEach(each -> {
            if (isSuspended) {
                each.suspend(nanos);
            } else {
                each.pause(nanos);
            }
        });
        stage.pass(400);
        stopReplication(); // The standby has all that the sleepers have seen, so nothing warns them.
    }

    /** The standby may answer reads before its promotion. The near instances may be lost with their primary. */
    private void losePrimary(List<Instance> far, long failoverMillis) {
        checks.primaryIsLost(standby, failoverMillis < WINDOW_MILLIS);
        store.losePrimary(standby);
        store.fail(scene.anyOutage());
        far.forEach(each -> store.fail(each, world.percent(50) ? SimulatedStore.Fault.READ_ONLY : scene.anyOutage()));
        if (world.percent(25)) {
            scene.lose(stage.running().stream()
                    .filter(each -> !far.contains(each) && !far.isEmpty())
                    .toList());
        }
    }

    /** A proxy holds the last writes back, and passes them to the standby when that is promoted. */
    private void queueWritesOf(List<Instance> far, long failoverMillis) {
        far.forEach(each -> store.fail(each, SimulatedStore.Fault.READ_ONLY));
        long heldMillis = Math.min(failoverMillis, world.between(0, GroupStore.PATIENCE.toMillis()));
        passBusily(failoverMillis - heldMillis);
        store.hold(write -> far.stream().anyMatch(each -> each.process().equals(write.by())));
        passBusily(heldMillis);
    }

    /** The far zone reaches the new primary at once. The near zone reaches the primary and the far zone in any order. */
    private void promote(List<Instance> far) {
        world.tell("store", () -> "has promoted its standby");
        far.forEach(each -> store.fail(each, SimulatedStore.Fault.NONE));
        store.release();
        passBusily(anyDelay());
        if (world.percent(50)) {
            scene.faults.heal();
            passBusily(anyDelay());
        }
        store.heal();
        if (world.percent(50)) {
            passBusily(anyDelay());
            scene.faults.heal();
        }
        checks.expectOneLeader();
        // A newcomer that could never reach the group leaves the takeover to others for a long time.
        if (stage.running().stream().allMatch(each -> each.status().group() == null)) {
            stage.await(120_000, () -> stage.running().stream().anyMatch(Instance::leads));
        }
        scene.recover();
        checks.expectOneHistory();
    }

    private long anyDelay() {
        return world.oneOf(List.of(0L, world.between(0, 4_000), world.between(0, 4_000), world.between(0, 35_000)));
    }

    /** All instances write and read meanwhile, so that two histories would differ soon. */
    private void passBusily(long millis) {
        for (long left = millis; left > 0 && !world.hasEnded(); ) {
            long step = Math.min(left, world.between(50, millis - left < 3_000 ? 400 : 2_000));
            stage.running().forEach(each -> each.process().after(0, each.client()::sendAny));
            checks.pass(step);
            left -= step;
        }
    }
}
