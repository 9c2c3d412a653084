package io.reactorraft.simulation.replicas;

import io.reactorraft.testkit.SimulationReport;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One seed. A group begins without a state machine of the application, and gains that and two parts by rolling restarts. Faults and
 * commands that fail come before, during and after these upgrades. Whatever only {@link Mode#ON_DISK} has draws no random number in the
 * other mode.
 */
public final class ReplicaRun {
    private final SimulatedWorld world;
    private final Group group;
    private final Clients clients;
    private final Operator operator;
    private final Faults faults;
    private final Subscribers subscribers;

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
            Map<Goal, Long> reached,
            Map<String, Long> worstMillis,
            @Nullable String violation) {}

    private ReplicaRun(SimulatedWorld world, Mode mode) {
        this.world = world;
        this.group = new Group(world, mode);
        Absences absences = new Absences(group);
        this.clients = new Clients(group);
        this.operator = new Operator(group, absences);
        this.faults = new Faults(group, clients, operator, absences);
        this.subscribers = new Subscribers(group, clients);
    }

    /** Runs the seed on the caller's thread. {@code story} is told every step; null: nobody is. */
    public static Result run(Mode mode, long seed, @Nullable Consumer<String> story) {
        if (mode == Mode.WRONG_REPLICA) {
            return WrongRun.run(seed, story);
        }
        try (SimulatedWorld world = new SimulatedWorld(seed, story)) {
            ReplicaRun run = new ReplicaRun(world, mode);
            run.play();
            Result result = run.result(seed);
            run.group.replicas().stream()
                    .filter(replica -> replica.store() != null)
                    .forEach(Replica::crash);
            return result;
        }
    }

    private Result result(long seed) {
        group.replicas().forEach(Replica::countComparisons);
        SimulationReport report = world.report(seed);
        String wrongState = group.oracle().wrongState(); // it comes first: it may be the cause of the rest
        return new Result(
                report.events(),
                report.digest(),
                Map.copyOf(group.reached()),
                Map.of(),
                both(wrongState, report.violation()));
    }

    /** Either finding may be the cause of the other, so neither may hide the other. */
    private static @Nullable String both(@Nullable String wrongState, @Nullable String violation) {
        if (wrongState == null) {
            return violation;
        }
        return violation == null ? wrongState : wrongState + "; the run ended with " + violation;
    }

    private void play() {
        boolean electsOnly = world.percent(55);
        Set<Machine> first = electsOnly ? Set.of() : Set.of(Machine.FIRST_PART);
        if (group.isOnDisk() && world.percent(35)) {
            first = electsOnly ? EnumSet.of(Machine.APPLICATION) : EnumSet.of(Machine.APPLICATION, Machine.FIRST_PART);
        } else {
            group.count(electsOnly ? Reached.BEGAN_WITH_ELECTIONS_ONLY : Reached.BEGAN_WITH_A_PART_ONLY);
        }
        found(first);
        List<Machine> missing = new ArrayList<>(List.of(Machine.values()));
        missing.removeAll(first);
        while (!missing.isEmpty() && !world.hasEnded()) {
            some(world.between(0, 1), faults::any);
            group.replicas().stream().filter(replica -> world.percent(25)).forEach(faults::snapshot);
            Set<Machine> added = EnumSet.noneOf(Machine.class);
            do {
                added.add(missing.remove((int) world.between(0, missing.size() - 1L)));
            } while (!missing.isEmpty() && world.percent(50));
            upgrade(added);
            some(world.between(0, 1), faults::failingCommand);
        }
        List<Runnable> steps = new ArrayList<>(List.of(
                faults::crash,
                faults::partition,
                faults::snapshotFault,
                faults::failingCommand,
                faults::any,
                faults::any));
        if (group.isOnDisk()) {
            StoreChores chores = new StoreChores(group, clients, faults);
            steps.addAll(List.of(chores::changeOver, chores::mixUp, chores::fallBehind));
            if (group.replicas().stream().anyMatch(replica -> !replica.isOnDisk())) {
                group.count(StoreReached.ORDINARY_MEMBER_BESIDE_A_STORE);
            }
        }
        if (world.percent(5)) {
            steps.add(faults::flood);
        }
        while (!steps.isEmpty() && !world.hasEnded()) {
            steps.remove((int) world.between(0, steps.size() - 1L)).run();
        }
        faults.end();
        Ending ending = new Ending(group, clients, operator);
        ending.run();
        subscribers.expectEverything();
        if (world.percent(25) && !world.hasEnded()) {
            new ForcedCluster(group, clients, ending).run();
            subscribers.expectEverything();
        }
    }

    private void found(Set<Machine> machines) {
        group.replicas().forEach(replica -> replica.install(machines));
        group.replicas().forEach(Replica::start);
        subscribers.begin();
        if (group.isOnDisk()) { // the first start may crash, too
            group.traps().turn(true);
            operator.begin();
        }
        if (!group.await(30_000, () -> group.leader().isPresent())) {
            world.violation("the first members elect no leader");
        }
        clients.begin();
        if (!group.isOnDisk()) {
            operator.begin();
        }
        faults.pass(world.between(0, 1_000));
    }

    /** Restarts one member after another, in any order, with a program that has these state machines, too. */
    private void upgrade(Set<Machine> machines) {
        List<Replica> waiting = new ArrayList<>(group.replicas());
        while (!waiting.isEmpty()) {
            faults.pass(world.between(0, 800));
            Replica replica = waiting.remove((int) world.between(0, waiting.size() - 1L));
            if (replica.isUp() && world.percent(50)) {
                replica.stop();
            }
            replica.install(machines);
            replica.start();
            if (world.percent(10)) {
                faults.any();
            }
        }
        group.count(Reached.ROLLING_RESTART);
        some(world.percent(20) ? 1 : 0, faults::snapshotFault); // meets the first command
        faults.pass(world.between(1_000, 3_000));
    }

    private static void some(long times, Runnable step) {
        for (int i = 0; i < times; i++) {
            step.run();
        }
    }
}
