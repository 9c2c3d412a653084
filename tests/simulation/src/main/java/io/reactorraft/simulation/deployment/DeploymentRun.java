package io.reactorraft.simulation.deployment;

import io.reactorraft.testkit.SimulationReport;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One seed. Instances bootstrap a group, and go through a few plans and faults. After each of them the group has to be whole again. In every
 * fifth seed the list lies at the end, and in another fifth a rollout meets one of the {@link Obstacles}.
 */
public final class DeploymentRun {
    private static final long LONGEST_REST_MILLIS = 2_000;

    private final SimulatedWorld world;
    private final Stage stage;
    private final Checks checks;
    private final AddressList list;
    private final Controller controller;
    private final Recovery recovery;
    private final Faults faults;
    private final Obstacles obstacles;
    private boolean isQuiet;

    /**
     * How a run went.
     *
     * @param digest of all that happened: two runs of a seed have the same
     * @param worstMillis the longest times that the run has measured, by what they are of
     * @param violation what must never have happened; null: nothing
     */
    public record Result(
            long events,
            long digest,
            Map<Reached, Long> reached,
            Map<String, Long> worstMillis,
            @Nullable String violation) {

        Result(long events, long digest, Map<Reached, Long> reached, @Nullable String violation) {
            this(events, digest, reached, Map.of(), violation);
        }
    }

    private DeploymentRun(SimulatedWorld world, long seed) {
        this.world = world;
        this.stage = new Stage(world, Setup.any(world, Races.needsOldLists(seed), seed % 3 == 0));
        this.checks = Checks.of(stage);
        this.list = new AddressList(stage);
        this.controller = new Controller(stage, checks, list);
        this.recovery = new Recovery(stage, checks.holders());
        this.faults = new Faults(stage, controller, recovery);
        this.obstacles = new Obstacles(stage, controller, list);
    }

    /** Runs the seed on the caller's thread. {@code story} is told every step; null: nobody is. */
    public static Result run(long seed, @Nullable Consumer<String> story) {
        DeploymentRun run = new DeploymentRun(new SimulatedWorld(seed, story), seed);
        run.play(seed);
        SimulationReport report = run.world.report(seed);
        return new Result(report.events(), report.digest(), Map.copyOf(run.stage.reached()), report.violation());
    }

    private void play(long seed) {
        Setup setup = stage.setup();
        world.tell(
                "setup",
                () -> "settles for " + setup.settleMillis() + " ms, with " + setup.maxVoters() + " voters at most");
        int largest = seed % 200 == 199 ? 50 : seed % 50 == 49 ? 15 : world.percent(25) ? 7 : 4;
        Subscribers subscribers = new Subscribers(stage, checks.writes());
        subscribers.begin();
        Watchers watchers = new Watchers(stage);
        watchers.begin();
        sendRequests();
        if (Races.isIn(seed)) {
            new Races(stage, controller, list, faults).run(seed);
            controller.scaleTo(stage.staying().size());
        } else if (seed % 25 == 6 || seed % 25 == 16) {
            obstacles.startBeforeTheList();
        } else {
            anyList();
            controller.scaleTo((int) world.between(1, Math.min(largest, 15)));
        }
        faults.end();
        recovery.afterFaults();
        if (largest == 50 && !world.hasEnded()) {
            planned(() -> controller.scaleTo(world.percent(50) ? 50 : (int) world.between(21, 49)));
        }
        boolean lies = seed % 5 == 0;
        for (int left = lies ? 1 : 2; left > 0 && !world.hasEnded(); left--) {
            anyList();
            stage.passUpTo(LONGEST_REST_MILLIS);
            if (seed % 5 == 2 && left == 1) {
                plannedRollout(() -> obstacles.holdUp(controller::rollAll));
            } else {
                anyStep(largest);
            }
        }
        if (lies && !world.hasEnded()) {
            new Lies(stage, controller, list, faults, recovery).splitAndMeet();
        }
        if (seed % 5 == 3 && stage.running().size() >= 3 && !world.hasEnded()) {
            subscribers.expectEverything();
            isQuiet = world.percent(
                    80); // a new member begins with a snapshot, so its stream goes on only if it has missed nothing
            suffer(this::removeForAWhile);
        }
        if (!world.hasEnded()) {
            subscribers.expectEverything();
            watchers.expectEverything();
        }
    }

    /** A follower is cut off and missing from the others' lists until the group has removed it. So it has to join the same group anew. */
    private void removeForAWhile() {
        List<Instance> followers =
                stage.running().stream().filter(each -> !each.leads()).toList();
        Instance lost = world.oneOf(followers);
        String id = lost.node().id();
        faults.moveTo(lost, 1, false);
        list.show((asker, whole) -> whole.stream()
                .filter(address -> !address.equals(lost.address()) || address.equals(asker))
                .collect(Collectors.toCollection(TreeSet::new)));
        stage.await(
                2 * stage.setup().settleMillis() + 20_000,
                () -> stage.running().stream()
                        .filter(Instance::leads)
                        .flatMap(leader -> leader.node().membership().members().stream())
                        .noneMatch(member -> member.id().equals(id)));
        list.mend();
    }

    private void anyList() {
        list.answer(world.oneOf(List.of(AddressList.Age.values())), world.percent(20) ? 3_000 : 2);
    }

    private void anyStep(int largest) {
        switch ((int) world.between(0, 11)) {
            case 0, 1 -> plannedRollout(controller::rollAll);
            case 2, 3 -> planned(() -> controller.scaleTo((int) world.between(1, largest)));
            case 4 -> survive(faults::loseMinority);
            case 5, 6 -> suffer(faults::loseMajority);
            case 7 -> suffer(faults::deleteEverything);
            case 8 -> suffer(faults::longPartition);
            default -> suffer(faults::mix);
        }
    }

    /** An instance of a first rollout trusts a list at once, so that list must name the members. */
    private void plannedRollout(Runnable rollout) {
        if (stage.setup().isFirstRollout()) {
            stage.await(stage.setup().settleMillis(), list::isUpToDate);
        }
        planned(rollout);
    }

    private void planned(Runnable plan) {
        checks.groups().expectNoNewGroup("all stops were planned, and an instance that was ready has stayed");
        plan.run();
        recovery.afterAPlan();
        checks.groups().expectNoNewGroup(null);
    }

    private void survive(Runnable fault) {
        checks.groups().expectNoNewGroup("a majority of the voters has stayed");
        suffer(fault);
        checks.groups().expectNoNewGroup(null);
    }

    private void suffer(Runnable fault) {
        fault.run();
        faults.end();
        recovery.afterFaults();
    }

    /** From now on a request comes every now and then, to any instance. */
    private void sendRequests() {
        world.after(Stage.nanos(world.between(0, LONGEST_REST_MILLIS)), this::sendRequests);
        for (Instance instance : stage.some(stage.running(), isQuiet ? 0 : 1)) {
            instance.process().after(0, instance.client()::sendAny);
        }
    }
}
