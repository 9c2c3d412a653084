package io.reactorraft.simulation.deployment;

import io.reactorraft.testkit.internal.processes.SimulatedProcess;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** The world of one run, with the instances that run in it. Time passes only in {@link #pass} and {@link #await}. */
final class Stage {
    private static final long LOOK_MILLIS = 200;

    private final SimulatedWorld world;
    private final Setup setup;
    private final List<Instance> running = new ArrayList<>();
    private final Map<Reached, Long> reached = new EnumMap<>(Reached.class);
    private final Set<SimulatedProcess> lostLookUps = new HashSet<>();
    private boolean hasSourceLied;

    Stage(SimulatedWorld world, Setup setup) {
        this.world = world;
        this.setup = setup;
    }

    SimulatedWorld world() {
        return world;
    }

    Setup setup() {
        return setup;
    }

    void add(Instance instance) {
        running.add(instance);
    }

    void remove(Instance instance) {
        running.remove(instance);
    }

    /** Those whose process has not ended, the oldest first. */
    List<Instance> running() {
        return List.copyOf(running);
    }

    /** Those that run, and were not told to stop. */
    List<Instance> staying() {
        return running.stream().filter(instance -> !instance.isStopping()).toList();
    }

    /** So many of them, by chance. */
    List<Instance> some(List<Instance> among, long count) {
        List<Instance> left = new ArrayList<>(among);
        List<Instance> chosen = new ArrayList<>();
        while (chosen.size() < count && !left.isEmpty()) {
            chosen.add(left.remove((int) world.between(0, left.size() - 1L)));
        }
        return chosen;
    }

    /** Whether a list has dropped an instance that runs, or the store was turned back. Two groups are allowed then. */
    boolean hasSourceLied() {
        return hasSourceLied;
    }

    void sourceHasLied(boolean hasLied) {
        hasSourceLied = hasLied;
    }

    void count(Reached what) {
        count(what, 1);
    }

    void count(Reached what, long times) {
        reached.merge(what, times, Long::sum);
    }

    Map<Reached, Long> reached() {
        return reached;
    }

    static long nanos(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** A time of up to so many milliseconds. Short times are as likely as long ones, in orders of magnitude. */
    long nanosUpTo(long millis) {
        return world.between(0, nanos(millis) >> world.oneOf(List.of(0, 0, 0, 2, 4, 7, 10)));
    }

    void pass(long millis) {
        passNanos(nanos(millis));
    }

    void passUpTo(long millis) {
        passNanos(nanosUpTo(millis));
    }

    private void passNanos(long nanos) {
        long limit = world.now() + nanos;
        boolean goesOn = true;
        while (goesOn) {
            goesOn = step(limit);
        }
    }

    private boolean step(long limit) {
        boolean hasStepped = world.step(limit);
        running.forEach(Instance::lookForDifferences);
        return hasStepped;
    }

    /** As {@link #await}, and returns right after the event that makes the condition true. */
    boolean awaitMoment(long millis, BooleanSupplier condition) {
        long limit = world.now() + nanos(millis);
        while (!condition.getAsBoolean()) {
            if (!step(limit)) {
                return false;
            }
        }
        return true;
    }

    /** This has to come about within so long. */
    void expect(String what, long millis, BooleanSupplier condition) {
        if (!await(millis, condition)) {
            world.violation("expected within " + millis + " ms: " + what + "; " + running);
        }
    }

    /** Lets time pass until the condition holds. False if it does not hold in time. */
    boolean await(long millis, BooleanSupplier condition) {
        for (long waited = 0; !condition.getAsBoolean(); waited += LOOK_MILLIS) {
            if (waited >= millis || world.hasEnded()) {
                return false;
            }
            pass(LOOK_MILLIS);
        }
        return true;
    }

    /** Notes whether the latest look-up of this process has failed although the name server runs. */
    void lookedUp(SimulatedProcess process, boolean isLost) {
        if (isLost) {
            lostLookUps.add(process);
        } else {
            lostLookUps.remove(process);
        }
    }

    boolean hasLostItsLastLookUp(SimulatedProcess process) {
        return lostLookUps.contains(process);
    }
}
