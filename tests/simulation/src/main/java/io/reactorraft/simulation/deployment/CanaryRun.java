package io.reactorraft.simulation.deployment;

import io.reactorraft.Alarm;
import io.reactorraft.testkit.SimulationReport;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One seed in which an instance, the canary, has a changed rule under the same version. Those who differ from the leader must halt in
 * time. Then the operator takes one of the ways out, which must restore service. None of them may lose a write.
 */
public final class CanaryRun {
    private static final long OUTCOME_MILLIS = 3_000;
    private static final long LONGEST_PRE_STOP_MILLIS = 30_000;

    private final SimulatedWorld world;
    private final Plan plan;
    private final Stage stage;
    private final Checks checks;
    private final Controller controller;
    private final Recovery recovery;
    private final CanaryWrites writes;
    private final Map<String, Long> worstMillis = new HashMap<>();

    /** The first disputed command if the group has rejected it, and otherwise 0. */
    private long rejected;

    private long disputedNanos;

    private enum Plan {
        CANARY_FOLLOWS,
        RESTART_THE_HALTED,
        RESTART_THE_HALTED_WITH_A_LIST,
        STOP_THE_CANARY,
        STOP_THE_CANARY_AFTER_A_PAUSE,
        STOP_ALL,
        KILL_THE_CANARY
    }

    private CanaryRun(SimulatedWorld world, Plan plan) {
        this.world = world;
        this.plan = plan;
        boolean hasList = plan == Plan.RESTART_THE_HALTED_WITH_A_LIST;
        this.stage = new Stage(world, hasList ? Setup.any(world, false, true) : Setup.withStore(world, false));
        this.checks = Checks.of(stage);
        Platform platform =
                hasList ? new AddressList(stage) : new StorePlatform(world, new SimulatedStore(stage), any -> {});
        this.controller = new Controller(stage, checks, platform);
        this.recovery = new Recovery(stage, checks.holders());
        this.writes = new CanaryWrites(stage, checks.writes());
    }

    /** Runs the seed on the caller's thread. {@code story} is told every step; null: nobody is. */
    public static DeploymentRun.Result run(long seed, @Nullable Consumer<String> story) {
        Plan plan = Plan.values()[Math.floorMod(seed, Plan.values().length)];
        CanaryRun run = new CanaryRun(new SimulatedWorld(seed, story), plan);
        run.play();
        SimulationReport report = run.world.report(seed);
        return new DeploymentRun.Result(
                report.events(),
                report.digest(),
                Map.copyOf(run.stage.reached()),
                Map.copyOf(run.worstMillis),
                report.violation() == null ? null : plan + ": " + report.violation());
    }

    private void play() {
        int size = world.oneOf(List.of(2, 2, 3, 3, 3, 4, 5));
        stage.count(Reached.CANARY_OF_TWO, size == 2 ? 1 : 0);
        controller.scaleTo(size - 1);
        recovery.afterFaults();
        Instance canary = controller.start();
        canary.ledger().beCanary();
        controller.scaleTo(size);
        recovery.afterFaults();
        writes.begin();
        if (plan != Plan.CANARY_FOLLOWS) {
            recovery.succeed(
                    "a handover",
                    () -> canary.node().transferLeadership(canary.node().id()));
        }
        stage.pass(world.between(2_000, 12_000));
        List<Instance> halted = dispute(canary);
        writes.disputeFurther(world.percent(50) ? 0 : 10);
        stage.passUpTo(20_000);
        world.tell("operator", () -> "follows the plan " + plan);
        takeWayOut(canary, halted);
        stage.await(Long.MAX_VALUE, () -> stage.running().stream().noneMatch(Instance::isStopping));
        controller.scaleTo(
                world.percent(30) ? Math.max(1, stage.running().size()) : size); // a canary may have no successor
        restartWhoStaysHalted();
        replayWithTheCanarysCode();
        recovery.afterFaults();
        if (!world.hasEnded()) {
            judge();
        }
    }

    /** Sends one disputed command to the calm group, and answers who has halted for it. */
    private List<Instance> dispute(Instance canary) {
        List<Instance> others =
                stage.running().stream().filter(each -> !each.equals(canary)).toList();
        List<Instance> differing = canary.leads() ? others : List.of(canary);
        disputedNanos = world.now();
        checks.writes().allowFork();
        long command = writes.send(world.oneOf(stage.running()), true);
        if (!stage.awaitMoment(OUTCOME_MILLIS, () -> differing.stream().allMatch(CanaryRun::hasHalted))) {
            world.violation("another outcome is not reported within " + OUTCOME_MILLIS + " ms: " + stage.running());
        }
        measure("another outcome is reported", world.now() - disputedNanos);
        if (stage.running().stream().anyMatch(each -> hasHalted(each) && !differing.contains(each))) {
            world.violation("a false halt: " + stage.running());
        }
        stage.count(canary.leads() ? Reached.LEADING_CANARY_HALTED_THE_OTHERS : Reached.FOLLOWING_CANARY_HALTED);
        Instance decider = canary.leads() ? canary : others.get(0);
        rejected = decider.ledger().whole("a verdict").commands().contains(command) ? 0 : command;
        return differing;
    }

    private static boolean hasHalted(Instance instance) {
        return instance.hasAlarm(Alarm.Kind.OUTCOME_DIFFERS) && instance.hasAlarm(Alarm.Kind.APPLIER_HALTED);
    }

    private void takeWayOut(Instance canary, List<Instance> halted) {
        switch (plan) {
            case CANARY_FOLLOWS -> end(canary);
            case RESTART_THE_HALTED, RESTART_THE_HALTED_WITH_A_LIST -> restartFirst(halted, canary);
            case STOP_THE_CANARY -> stopFirst(canary, 0);
            case STOP_THE_CANARY_AFTER_A_PAUSE -> {
                stage.count(Reached.CANARY_STOPPED_AFTER_A_LONG_PAUSE);
                stopFirst(canary, Stage.nanos(world.between(1_000, LONGEST_PRE_STOP_MILLIS)));
            }
            case STOP_ALL ->
                stage.some(stage.running(), Long.MAX_VALUE).forEach(each -> {
                    controller.stop(each);
                    stage.passUpTo(2_000);
                });
            case KILL_THE_CANARY -> {
                stage.count(Reached.CANARY_KILLED);
                // A replay cannot know a decision whose check is not stored yet.
                rejected = world.now() - disputedNanos < Stage.nanos(CanaryWrites.VOUCHING_MILLIS) ? 0 : rejected;
                controller.kill(canary);
            }
        }
    }

    private void end(Instance instance) {
        if (world.percent(50)) {
            controller.kill(instance);
        } else {
            controller.stop(instance);
        }
    }

    /** A new instance with the first code would halt at the next disputed command. So it gets the canary's code if more of them come. */
    private void restartFirst(List<Instance> halted, Instance canary) {
        stage.count(stage.setup().hasStore() ? Reached.HALTED_RESTARTED_FIRST : Reached.CANARY_WITH_A_LIST);
        boolean keepsRule = world.percent(50);
        boolean isAtOnce = world.percent(30);
        writes.disputeFurther(keepsRule ? 10 : 0);
        stage.pass(500);
        for (Instance instance : halted) {
            end(instance);
            Instance next = controller.start();
            if (keepsRule) {
                next.ledger().beCanary();
            }
            if (!isAtOnce) {
                stage.expect(
                        "the new instance is a member", 2 * StoreScene.RECOVERY_MILLIS, () -> next.group() != null);
            }
        }
        recovery.afterFaults();
        if (!keepsRule) {
            controller.stop(canary);
        }
    }

    /** A rollback with surge starts the next instance before the canary stops. */
    private void stopFirst(Instance canary, long drainNanos) {
        stage.count(Reached.CANARY_STOPPED_FIRST);
        if (world.percent(50)) {
            controller.start();
            stage.passUpTo(8_000);
        }
        controller.stop(canary, drainNanos);
    }

    /** Halted instances join the next group by themselves. While their own group has a leader, they wait for the operator. */
    private void restartWhoStaysHalted() {
        long begun = world.now();
        if (stage.await(45_000, () -> stage.running().stream().noneMatch(CanaryRun::hasHalted))) {
            measure("halts end by themselves after the canary", world.now() - begun);
            return;
        }
        boolean serves = stage.running().stream().anyMatch(each -> each.leads() && !hasHalted(each));
        stage.count(serves ? Reached.HALTED_BESIDE_A_NEW_LEADER : Reached.ALL_STAY_HALTED);
        world.tell("operator", () -> "restarts the halted among " + stage.running());
        for (Instance instance : stage.staying()) {
            if (hasHalted(instance)) {
                end(instance);
                controller.start();
                stage.passUpTo(5_000);
            }
        }
    }

    /** The stored log has decisions that only the canary's code repeats. The others say so, and wait for an instance with that code. */
    private void replayWithTheCanarysCode() {
        BooleanSupplier isRefused =
                () -> stage.running().stream().anyMatch(each -> each.hasAlarm(Alarm.Kind.STORE_UNREADABLE));
        stage.await(
                StoreScene.RECOVERY_MILLIS,
                () -> isRefused.getAsBoolean() || stage.running().stream().anyMatch(Instance::leads));
        if (isRefused.getAsBoolean()) {
            stage.count(Reached.REPLAY_REFUSED_WITHOUT_THE_CANARY);
            writes.disputeFurther(0);
            Instance canary = controller.start();
            canary.ledger().beCanary();
            stage.expect("the canary's code begins a group", StoreScene.RECOVERY_MILLIS, canary::leads);
        }
    }

    private void judge() {
        Instance leader =
                stage.running().stream().filter(Instance::leads).findFirst().orElseThrow();
        Line state = leader.ledger().whole("the end");
        if (state.commands().contains(rejected)) {
            world.violation("a differing state wins: it has command " + rejected + ", which the group has rejected");
        }
        List<CanaryWrites.Acknowledged> lost = writes.lostIn(state);
        if (!lost.isEmpty()) {
            world.violation("a write is lost: " + lost.get(0) + ", and " + (lost.size() - 1) + " more");
        }
    }

    private void measure(String what, long nanos) {
        worstMillis.merge(what, nanos / Stage.nanos(1), Math::max);
    }
}
