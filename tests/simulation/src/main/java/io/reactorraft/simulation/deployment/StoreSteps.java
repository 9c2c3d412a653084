package io.reactorraft.simulation.deployment;

import java.time.Duration;
import java.util.List;

/** Plans and faults by chance, for a group with a store. Each step ends with a whole group. */
final class StoreSteps {
    private StoreSteps() {}

    static void any(StoreScene scene) {
        switch ((int) scene.world.between(0, 13)) {
            case 0 -> scene.keepGroup("all stops were planned", scene.controller::rollAll);
            case 1 -> scene.keepGroup("all stops were planned", () -> scene.controller.scaleTo(anySize(scene)));
            case 2, 3 -> scene.keepWrites(() -> replaceAll(scene));
            case 4 -> loseMinority(scene);
            case 5 -> scene.keepGroup("only the store had faults", () -> troubleTheStore(scene));
            case 6 -> suffer(scene, scene.faults::loseMajority);
            case 7 -> suffer(scene, scene.faults::deleteEverything);
            case 8 -> suffer(scene, scene.faults::longPartition);
            default -> suffer(scene, () -> mix(scene));
        }
    }

    /** One of two counts as a minority, since the store breaks the tie. */
    private static void loseMinority(StoreScene scene) {
        List<Instance> running = scene.stage.running();
        if (running.size() == 2) {
            TwoVoters.awaitBothNamed(scene);
            scene.keepGroup("one of two voters has stayed", () -> scene.faults.crash(scene.stage.some(running, 1)));
        } else {
            scene.keepGroup("a majority of the voters has stayed", scene.faults::loseMinority);
        }
    }

    static int anySize(StoreScene scene) {
        return (int) scene.world.between(1, scene.world.percent(25) ? 7 : 3);
    }

    /** The successors may start while the last instances stop, and may be stopped before they have a group. */
    private static void replaceAll(StoreScene scene) {
        if (scene.world.percent(50)) {
            scene.store.fail(SimulatedStore.Fault.BUSY);
            scene.world.longestTravel(scene.stage.nanosUpTo(100));
        }
        if (scene.world.percent(30)) {
            scene.controller.scaleTo(anySize(scene));
            scene.stage.passUpTo(2_000);
        }
        scene.stopAll();
        scene.stage.passUpTo(5_000);
        if (scene.world.percent(40)) {
            scene.controller.scaleTo(anySize(scene));
            scene.stage.passUpTo(3_000);
            scene.stopAll();
        }
    }

    private static void troubleTheStore(StoreScene scene) {
        for (long left = scene.world.between(1, 3); left > 0; left--) {
            scene.store.fail(anyFault(scene));
            if (scene.world.percent(30)) {
                scene.controller.scaleTo(Math.min(7, scene.controller.replicas() + 1));
            }
            scene.stage.passUpTo(40_000);
        }
    }

    private static void suffer(StoreScene scene, Runnable fault) {
        boolean pauses = scene.world.percent(30);
        if (pauses) {
            scene.succeed("a pause", instance -> scene.firings.pause(instance, Firings.SELDOM, true));
        }
        boolean meetsBadStore = scene.world.percent(40);
        if (meetsBadStore) {
            scene.store.fail(anyFault(scene));
            scene.stage.passUpTo(8_000);
        }
        fault.run();
        if (meetsBadStore) {
            scene.controller.scaleTo(scene.controller.replicas());
            scene.stage.passUpTo(40_000);
        }
        scene.recover();
        if (pauses) {
            scene.succeed("the end of a pause", instance -> scene.firings.pause(instance, Firings.SELDOM, false));
        }
    }

    private static void mix(StoreScene scene) {
        Stage stage = scene.stage;
        scene.faults.mix(List.of(
                () -> scene.store.fail(anyFault(scene)),
                () -> stage.some(stage.running(), 2).forEach(each -> scene.store.fail(each, anyFault(scene))),
                () -> scene.faults.leaderOrAny().forEach(each -> scene.store.fail(each, anyFault(scene))),
                () -> scene.faults.leaderOrAny().forEach(scene::isolate),
                () -> scene.startWithSession(Duration.ofSeconds(scene.world.between(20, 45))),
                scene::stopAll,
                scene.store::heal));
    }

    private static SimulatedStore.Fault anyFault(StoreScene scene) {
        SimulatedStore.Fault[] all = SimulatedStore.Fault.values();
        return all[(int) scene.world.between(1, all.length - 1L)];
    }
}
