package io.reactorraft.simulation.deployment;

import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.testkit.internal.processes.SimulatedProcess;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/**
 * Starts and stops instances as the controller of a Deployment does, and keeps the list true: an address is listed from before its process
 * starts until after that has ended. The controller knows nothing of votes, and waits for readiness alone.
 */
final class Controller {
    private static final long LONGEST_DRAIN_MILLIS = 3_000;
    private static final long LONGEST_UNLISTING_MILLIS = 2_000;
    private static final long LONGEST_ROUND_MILLIS = 7_000;

    private final Stage stage;
    private final SimulatedWorld world;
    private final Checks checks;
    private final Platform platform;
    private final List<String> freeAddresses = new ArrayList<>();
    private final List<Instance> stillListed = new ArrayList<>(); // which have ended
    private int started;
    private int replicas;
    private int side;
    private Consumer<SimulatedProcess> obstacle = process -> {};
    private long obstructedUntilNanos;

    Controller(Stage stage, Checks checks, Platform platform) {
        this.stage = stage;
        this.world = stage.world();
        this.checks = checks;
        this.platform = platform;
    }

    int replicas() {
        return replicas;
    }

    /** New instances start on this side of a partition. */
    void startOnSide(int newSide) {
        side = newSide;
    }

    /** For so long, this is done to each new process, and a rollout may stand still. */
    void obstruct(long millis, Consumer<SimulatedProcess> newObstacle) {
        obstacle = newObstacle;
        obstructedUntilNanos = world.now() + Stage.nanos(millis);
    }

    private boolean isObstructed() {
        return world.now() < obstructedUntilNanos;
    }

    Instance start() {
        return start(RaftMetrics.NONE);
    }

    Instance start(RaftMetrics metrics) {
        boolean reuses = !freeAddresses.isEmpty() && world.percent(50);
        if (reuses) {
            stage.count(Reached.REUSED_ADDRESS);
        }
        String address = reuses
                ? freeAddresses.remove(freeAddresses.size() - 1)
                : "10.0." + started / 200 + "." + (started % 200 + 1) + ":7001";
        int zones = stage.setup().zones();
        return start(address, zones == 0 ? "" : "z" + world.between(1, zones), metrics);
    }

    private Instance start(String address, String zone, RaftMetrics metrics) {
        long skew = stage.setup().largestSkewMillis();
        SimulatedProcess process = platform.newProcess(
                address, world.percent(50) ? world.between(-skew, skew) : world.oneOf(List.of(-skew, skew)));
        process.moveTo(side, false);
        if (isObstructed()) {
            obstacle.accept(process);
        }
        platform.add(address);
        Instance instance = new Instance(
                new Instance.Pod(
                        "p" + ++started, process, zone, platform.discoveryOf(process), metrics, platform.sessionTime()),
                stage,
                checks);
        instance.start();
        platform.started(instance);
        return instance;
    }

    /** A planned stop, with requests around it. */
    void stop(Instance instance) {
        stop(instance, world.percent(30) ? 0 : stage.nanosUpTo(LONGEST_DRAIN_MILLIS));
    }

    /** The same, after the instance has served for so many more nanoseconds. */
    void stop(Instance instance, long drain) {
        stage.count(Reached.PLANNED_STOP);
        long begun = world.now();
        instance.stop(drain, () -> instance.process().after(0, () -> kill(instance)));
        world.after(drain + stage.setup().longestStop().plusSeconds(1).toNanos(), () -> {
            if (instance.process().isRunning() && !instance.stoodStillSince(begun)) {
                world.violation("the stop takes longer than its grace: " + instance);
            }
        });
        for (Instance asked : stage.some(stage.running(), 2)) {
            asked.process().after(stage.nanosUpTo(400) + (world.percent(50) ? drain : 0), asked.client()::sendAny);
        }
    }

    /** Ends the process at once. Its address is unlisted a moment later. */
    void kill(Instance instance) {
        instance.end(false);
        stillListed.add(instance);
        world.after(stage.nanosUpTo(LONGEST_UNLISTING_MILLIS), () -> unlist(instance));
    }

    /** The machine is off. The address stays listed until {@link #unlistTheDead}. */
    void vanish(Instance instance) {
        instance.end(true);
        stillListed.add(instance);
    }

    /** Kills the process, and starts another at its address, which stays listed. */
    Instance restartInPlace(Instance instance) {
        stage.count(Reached.RESTART_IN_PLACE);
        instance.end(false);
        Instance next = start(instance.address(), instance.zone(), RaftMetrics.NONE);
        platform.remove(instance.address());
        return next;
    }

    void unlistTheDead() {
        List.copyOf(stillListed).forEach(this::unlist);
    }

    private void unlist(Instance instance) {
        if (stillListed.remove(instance)) {
            world.tell("list", () -> "drops " + instance.address());
            platform.remove(instance.address());
            freeAddresses.add(instance.address());
        }
    }

    /** Starts or stops instances until there are so many. Those that are not ready stop first, and otherwise any. */
    void scaleTo(int count) {
        world.tell("controller", () -> "wants " + count + " instances");
        replicas = count;
        if (count > 20) {
            stage.count(Reached.MORE_THAN_TWENTY_INSTANCES);
        }
        long longestGap = world.oneOf(List.of(0L, 10L, 4_000L / count));
        while (stage.staying().size() < count && !world.hasEnded()) {
            start();
            stage.passUpTo(longestGap);
        }
        List<Instance> staying = stage.staying();
        stage.some(staying, staying.size()).stream()
                .sorted(Comparator.comparing(instance -> instance.status().readyToServe()))
                .limit(Math.max(0, staying.size() - count))
                .toList()
                .forEach(this::stop);
    }

    /** Replaces all instances, at any pace that leaves one of them ready. */
    void rollAll() {
        int surge = world.percent(50) ? (replicas + 3) / 4 : replicas;
        roll(stage.staying(), surge, world.percent(70) ? replicas / 4 : replicas - 1);
    }

    /**
     * Replaces these instances. Stopping instances do not count, so all old ones may stop together.
     *
     * @param surge how many instances there may be beyond the replicas
     * @param unavailable how many of the replicas may be missing, or not ready
     */
    void roll(List<Instance> outdated, int surge, int unavailable) {
        world.tell("controller", () -> "rolls with surge " + surge + " and " + unavailable + " unavailable");
        stage.count(Reached.ROLLOUT);
        List<Instance> old = new ArrayList<>(stage.some(outdated, outdated.size()));
        while (!old.isEmpty() && !world.hasEnded()) {
            while (stage.staying().size() < replicas + Math.min(surge, old.size())) {
                start();
            }
            long heldUpMillis =
                    isObstructed() ? (obstructedUntilNanos - world.now()) / Stage.nanos(1) + LONGEST_ROUND_MILLIS : 0;
            if (!stage.await(
                    heldUpMillis + 2 * stage.setup().settleMillis(), () -> countReady() > replicas - unavailable)) {
                world.violation("the rollout hangs: " + stage.staying());
            }
            stage.passUpTo(1_000);
            while (!old.isEmpty() && countReady() > replicas - unavailable) {
                stop(old.remove(0));
            }
        }
        scaleTo(replicas);
    }

    private long countReady() {
        return stage.staying().stream()
                .filter(instance -> instance.status().readyToServe())
                .count();
    }
}
