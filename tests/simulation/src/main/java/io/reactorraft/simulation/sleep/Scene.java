package io.reactorraft.simulation.sleep;

import io.reactorraft.simulation.replicas.Goal;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** The hosts and the groups of one run, as its seed decides. Time passes only in {@link #pass} and {@link #await}. */
final class Scene {
    private static final long LOOK_MILLIS = 100;
    private static final long RECOVERY_MILLIS = 45_000;

    final SimulatedWorld world;
    final List<Host> hosts = new ArrayList<>();
    final List<Group> groups = new ArrayList<>();
    final Map<String, Long> reached = new TreeMap<>();

    /** While messages are lost at random, no time bound holds. */
    int lossPercent;

    /** The flaws that the previous look has found, and since when each has lasted. */
    private Map<String, Long> earlierFlaws = Map.of();

    private Map<String, Long> flaws = new HashMap<>();

    Scene(SimulatedWorld world) {
        this.world = world;
        int size = world.percent(35) ? 5 : 3;
        for (int i = 1; i <= size; i++) {
            hosts.add(new Host("h" + i, this, null));
        }
        groups.add(new Group(Group.Kind.COORDINATION, someHosts(3), this));
        groups.add(new Group(Group.Kind.ON_ALL_HOSTS, hosts, this));
        Group.Kind third = world.oneOf(
                world.percent(65)
                        ? List.of(Group.Kind.SOLE_VOTER, Group.Kind.LONGER_TIMEOUTS)
                        : List.of(
                                Group.Kind.LEASE_READS,
                                Group.Kind.MEMBER_WITHOUT_A_HOST,
                                Group.Kind.MEMBER_WITH_ANOTHER_HEARTBEAT));
        groups.add(new Group(third, someHosts(third == Group.Kind.SOLE_VOTER ? 1 : 3), this));
        count(third);
    }

    List<Host> someHosts(int count) {
        List<Host> some = new ArrayList<>(hosts);
        while (some.size() > count) {
            some.remove(world.oneOf(some));
        }
        return some;
    }

    Host host(String id) {
        return hosts.get(Integer.parseInt(id.substring(1)) - 1);
    }

    void start(Host host) {
        host.start(
                groups.stream().filter(group -> group.members.containsKey(host)).toList());
    }

    void count(Enum<?> what) {
        reached.merge(Goal.inWords(what.name()), 1L, Long::sum);
    }

    void tell(Object who, String what) {
        world.tell(who.toString(), () -> what);
    }

    long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(world.now());
    }

    /** This look has found a flaw, which may last for so long. */
    void limit(Object who, String flaw, long millis) {
        if (lossPercent == 0) {
            String what = who + " " + flaw;
            long since = earlierFlaws.getOrDefault(what, nowMillis());
            flaws.put(what, since);
            if (nowMillis() - since > millis) {
                world.violation(what + " for more than " + millis + " ms");
            }
        }
    }

    void pass(long millis) {
        await(millis, () -> false);
    }

    /** Lets time pass until the condition holds. False if it does not hold in time. */
    boolean await(long millis, BooleanSupplier condition) {
        for (long waited = 0; !condition.getAsBoolean(); waited += LOOK_MILLIS) {
            if (waited >= millis || world.hasEnded()) {
                return false;
            }
            long limit = world.now() + TimeUnit.MILLISECONDS.toNanos(LOOK_MILLIS);
            while (world.step(limit)) {
                // each step runs one task
            }
            earlierFlaws = flaws;
            flaws = new HashMap<>();
            groups.forEach(Group::look);
        }
        return true;
    }

    /** The condition has to hold in time, or else {@code who} has this flaw. */
    void require(Object who, String flaw, long millis, BooleanSupplier condition) {
        if (!await(millis, condition)) {
            world.violation(who + " " + flaw + " within " + millis + " ms");
        }
    }

    /** Waits until all groups are at rest. False if the run has ended. */
    boolean settle() {
        if (!await(RECOVERY_MILLIS, () -> groups.stream().allMatch(group -> group.lack() == null))) {
            groups.stream()
                    .map(Group::lack)
                    .filter(Objects::nonNull)
                    .forEach(lack -> world.violation("the faults have ended, but " + lack));
        }
        return !world.hasEnded();
    }
}
