package io.reactorraft.simulation.hosts;

import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import reactor.core.publisher.Mono;

/** The hosts and the groups of one run, as its seed decides. Time passes only in {@link #pass} and {@link #await}. */
final class Scene {
    static final long MIB = 1 << 20;

    private static final long LOOK_MILLIS = 100;

    final SimulatedWorld world;
    final List<Host> hosts = new ArrayList<>();
    final List<Group> groups = new ArrayList<>();
    final Rules rules = new Rules(this);
    final Mishaps mishaps = new Mishaps(this);
    final Map<String, Long> reached = new TreeMap<>();

    Scene(SimulatedWorld world) {
        this.world = world;
        int size = world.percent(35) ? 4 : 3;
        for (int i = 1; i <= size; i++) {
            hosts.add(new Host("h" + i, this));
        }
        groups.add(new Group("busy", largeStore(), hostsOfAGroup(), this));
        groups.add(new Group("quiet", largeStore(), hosts, this));
        groups.add(new Group("third", world.percent(75) ? largeStore() : MIB, hostsOfAGroup(), this));
        groups.add(new Group("plain", 0, hostsOfAGroup(), this));
        // A node measures its store seldom, so the first stores are as large from the start as they are going to be.
        groups.forEach(group -> group.hosts.forEach(host -> host.disk().stores.put(group, group.storeBytes)));
    }

    /** From 4 MiB on, only two copies have a place at a time. */
    private long largeStore() {
        return world.between(16, 20) * Chain.PAGE_BYTES;
    }

    private List<Host> hostsOfAGroup() {
        List<Host> three = new ArrayList<>(hosts);
        if (three.size() > 3) {
            three.remove(world.oneOf(hosts));
        }
        return three;
    }

    Host host(String id) {
        return hosts.stream().filter(host -> host.id.equals(id)).findFirst().orElseThrow();
    }

    Group group(String id) {
        for (Group group : groups) {
            if (group.id.equals(id)) {
                return group;
            }
        }
        throw new IllegalArgumentException("there is no group " + id);
    }

    List<Group> groupsOf(Host host) {
        return groups.stream().filter(group -> group.hosts.contains(host)).toList();
    }

    void count(Object what) {
        reached.merge(what.toString(), 1L, Long::sum);
    }

    void after(long millis, Runnable task) {
        world.after(TimeUnit.MILLISECONDS.toNanos(millis), task);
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
            rules.look();
        }
        return true;
    }

    /** Subscribes, and waits for the end. False after an error, or if no end comes in time. */
    boolean completes(long millis, Mono<?> work) {
        CompletableFuture<?> end = work.toFuture();
        return await(millis, end::isDone) && !end.isCompletedExceptionally();
    }
}
