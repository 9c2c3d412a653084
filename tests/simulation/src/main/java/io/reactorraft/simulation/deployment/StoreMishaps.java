package io.reactorraft.simulation.deployment;

import io.reactorraft.Alarm;
import io.reactorraft.Discovery;
import io.reactorraft.spi.GroupStore;
import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.testkit.internal.processes.SimulatedProcess;
import java.util.Map;
import java.util.Objects;

/** What people do to a store: they copy it, turn it back, or run an older program on it. Each mishap begins with a whole group. */
final class StoreMishaps {
    private StoreMishaps() {}

    /** A record is damaged, missing, of a later release, or from another backup. Then an operator puts it back, or resets the state. */
    static boolean unreadable(StoreScene scene) {
        Line saved = StateRaces.endOrCrash(scene);
        Map<String, GroupStore.Versioned> records = scene.store.records();
        Map<String, GroupStore.Versioned> backup = Map.copyOf(records);
        boolean isOfOtherBackup = scene.world.percent(25);
        String name = scene.world.oneOf(scene.records.inUse().stream()
                .filter(each -> !isOfOtherBackup || each.startsWith(StoredRecords.STATE))
                .toList());
        if (isOfOtherBackup) {
            records.put(StoredRecords.STATE + "1-1-other.1-0", Objects.requireNonNull(records.remove(name)));
        } else if (name.startsWith(StoredRecords.STATE) && scene.world.percent(40)) {
            records.remove(name);
        } else {
            scene.records.makeUnreadable(name, scene.world.percent(50));
        }
        Map<String, GroupStore.Versioned> unreadable = Map.copyOf(records);
        Instance older = scene.controller.start();
        scene.stage.expect(
                "the alarm STORE_UNREADABLE for " + name, 30_000, () -> older.hasAlarm(Alarm.Kind.STORE_UNREADABLE));
        scene.stage.pass(30_000);
        scene.stage.expect(
                "an instance that cannot use the store is not ready",
                0,
                () -> !older.status().readyToServe());
        boolean resets = name.startsWith(StoredRecords.STATE) && scene.world.percent(70);
        if (resets) {
            scene.stopAll();
            scene.awaitStops();
        }
        scene.stage.expect("nothing is overwritten", 0, () -> records.equals(unreadable));
        if (resets) {
            scene.records.deleteStates();
            scene.recover();
        } else {
            records.putAll(backup);
            scene.recoverWith(saved);
        }
        return true;
    }

    /** An instance of a staging system reaches the members. It has to stay out, and to begin a group of its own. */
    static boolean oldCopy(StoreScene scene) {
        Stage staging = new Stage(scene.world, scene.stage.setup());
        SimulatedStore copy = new SimulatedStore(staging);
        copy.records().putAll(scene.store.records());
        scene.stage.pass(8_000);
        Writes writes = scene.checks.writes();
        SimulatedProcess process = scene.platform.newProcess("10.9.0.1:7001", 0);
        Instance stranger = new Instance(
                new Instance.Pod("staging", process, "", Discovery.inStore(copy.of(process)), RaftMetrics.NONE, null),
                staging,
                new Checks(new Groups(staging, writes), writes, new Holders(staging)));
        scene.keepGroup("no member had a fault", () -> {
            stranger.start();
            scene.stage.expect("the copy gets a group", StoreScene.RECOVERY_MILLIS, stranger::hasState);
            if (stranger.servedGroup().equals(scene.leader().servedGroup())) {
                scene.world.violation("an instance with an old copy of the store gets in");
            }
        });
        return true;
    }

    /** The records are deleted, or replaced by a backup, under a running group. */
    static boolean turnedBack(StoreScene scene) {
        Map<String, GroupStore.Versioned> records = scene.store.records();
        Map<String, GroupStore.Versioned> backup = scene.world.percent(50) ? Map.copyOf(records) : Map.of();
        scene.stage.pass(scene.world.between(2_000, 15_000));
        scene.stage.sourceHasLied(true);
        records.clear();
        records.putAll(backup);
        scene.stage.expect(
                "the alarm STORE_TURNED_BACK",
                5_000,
                () -> scene.stage.running().stream().anyMatch(each -> each.hasAlarm(Alarm.Kind.STORE_TURNED_BACK)));
        scene.stage.pass(8_000);
        scene.recover();
        scene.write();
        return true;
    }
}
