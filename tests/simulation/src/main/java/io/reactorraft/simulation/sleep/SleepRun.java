package io.reactorraft.simulation.sleep;

import io.reactorraft.Alarm;
import io.reactorraft.Consistency;
import io.reactorraft.simulation.hosts.HostRun;
import io.reactorraft.simulation.replicas.Goal;
import io.reactorraft.testkit.SimulationReport;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One seed. The groups fall asleep, meet a fault or a task, and have to fall asleep again. Keys expire at the end, or a clone starts. */
public final class SleepRun {
    private static final int EPISODES = 2;

    private final SimulatedWorld world;
    private final Scene scene;

    /** What the runs have to reach, beside each kind of group, and each {@link Fault} and {@link Task} on a sleeping node. */
    private enum Reached {
        LONG_SLEEP,
        FIRST_WRITE,
        SPARSE_WRITES,
        OUTAGE,
        LIFETIMES,
        CLONE
    }

    private SleepRun(SimulatedWorld world) {
        this.world = world;
        this.scene = new Scene(world);
    }

    /** Runs the seed on the caller's thread. {@code story} is told every step; null: nobody is. */
    public static HostRun.Result run(long seed, @Nullable Consumer<String> story) {
        try (SimulatedWorld world = new SimulatedWorld(seed, story)) {
            SleepRun run = new SleepRun(world);
            run.play();
            SimulationReport report = world.report(seed);
            return new HostRun.Result(report.events(), report.digest(), run.scene.reached, report.violation());
        }
    }

    /** How often so many runs have to reach each thing, or they prove nothing. */
    public static Map<String, Long> goals(long runs) {
        Map<String, Long> least = new LinkedHashMap<>();
        Stream.of(
                        List.of(Fault.values()),
                        List.of(Task.values()),
                        List.of(Reached.values()),
                        EnumSet.range(Group.Kind.SOLE_VOTER, Group.Kind.MEMBER_WITH_ANOTHER_HEARTBEAT))
                .<Enum<?>>flatMap(Collection::stream)
                .forEach(each -> least.put(Goal.inWords(each.name()), runs / 200));
        return least;
    }

    private void play() {
        scene.hosts.forEach(scene::start);
        for (int i = 0; i < EPISODES && rest(); i++) {
            if (world.percent(50)) {
                firstWrites();
            }
            if (world.percent(8) && scene.settle()) {
                sparseWrites();
            }
            if (world.percent(15) && scene.settle()) {
                outage();
            }
            if (world.percent(75) && scene.settle()) {
                Group group = world.oneOf(
                        scene.groups.stream().filter(Group::maySleep).toList());
                world.oneOf(List.of(Task.values())).run(world.oneOf(group.shards()));
            }
            if (world.percent(25)
                    || scene.settle()) { // Without the wait, the fault meets groups that are about to fall asleep.
                faults();
            }
        }
        if (rest() && world.percent(80)) {
            scene.count(Reached.LIFETIMES);
            new Lifetimes(scene.groups.get(0), scene).run(world.percent(50));
        } else if (!world.hasEnded()) {
            startClone(scene.groups.get(1));
        }
    }

    /** While nothing happens, no node wakes and no group elects. False if the run has ended. */
    private boolean rest() {
        scene.settle();
        List<List<Long>> before = termsAndChangesOfSleep();
        scene.pass(world.between(0, 4_000));
        if (world.percent(3)) {
            sleepLong();
        }
        if (!before.equals(termsAndChangesOfSleep())) {
            world.violation("an idle group wakes or elects: the terms and changes of sleep were " + before
                    + ", and are " + termsAndChangesOfSleep());
        }
        return !world.hasEnded();
    }

    /** A sleeping node takes a tick once a minute, in order to look at its peers, and needs hardly any other. */
    private void sleepLong() {
        scene.count(Reached.LONG_SLEEP);
        scene.pass(8_000);
        List<Shard> sleepers = scene.groups.stream()
                .flatMap(group -> group.shards().stream())
                .filter(Shard::isAsleep)
                .toList();
        sleepers.forEach(shard -> shard.ticks = 0);
        scene.pass(62_000);
        sleepers.stream()
                .filter(shard -> shard.ticks < 1 || shard.ticks > 10)
                .forEach(shard -> shard.violation("takes " + shard.ticks + " ticks in a minute of sleep"));
    }

    private List<List<Long>> termsAndChangesOfSleep() {
        return scene.groups.stream()
                .map(group -> List.of(group.term(), group.changesOfSleep))
                .toList();
    }

    private void firstWrites() {
        Group group = world.oneOf(scene.groups);
        long term = group.term();
        long count = group.acknowledgedCount;
        long changes = group.changesOfSleep;
        scene.count(Reached.FIRST_WRITE);
        world.oneOf(group.shards()).write();
        scene.require(
                group.kind,
                "does not take its first write",
                100,
                () -> group.acknowledgedCount > count && group.shards().stream().allMatch(Shard::hasAllWrites));
        world.oneOf(group.shards()).read(Consistency.LINEARIZABLE);
        if (world.percent(70)) {
            scene.pass(world.between(500, 4_000));
            if (group.term() != term || group.changesOfSleep != changes) {
                world.violation(group.kind + " wakes or elects after a lone write and read");
            }
        }
    }

    /** Twelve or eighty writes need fewer than twelve ticks, and keep no tick away for good. */
    private void sparseWrites() {
        Group group = scene.groups.get(1);
        Shard leader = Objects.requireNonNull(group.leader());
        long pause = world.oneOf(List.of(300L, 2_000L));
        scene.count(Reached.SPARSE_WRITES);
        group.shards().forEach(shard -> shard.ticks = 0);
        for (long passed = 0; passed < 24_000; passed += pause) {
            leader.write();
            scene.pass(pause);
        }
        group.shards().stream()
                .filter(shard -> shard.ticks < 2 || shard.ticks >= 12 || !shard.isAsleep())
                .forEach(shard -> shard.violation("wakes, or takes " + shard.ticks + " ticks, under sparse writes"));
    }

    /** The others sleep while a host is away, take a write in that sleep, and hand it on as soon as the host is back. */
    private void outage() {
        Group group = scene.groups.get(1);
        Host away = world.oneOf(scene.hosts);
        List<Shard> others =
                group.shards().stream().filter(shard -> shard.host != away).toList();
        if (!group.isMajority(others, any -> true)) {
            return;
        }
        scene.count(Reached.OUTAGE);
        Runnable end = world.oneOf(List.of(Fault.KILLED_HOST, Fault.POWER_LOSS, Fault.PARTITION))
                .begin(away, 20_000);
        scene.pass(3_000);
        BooleanSupplier areAsleep = () -> others.stream().allMatch(Shard::isAsleep);
        scene.require(group.kind, "does not sleep while a host is away", 17_000, areAsleep);
        world.oneOf(others).write();
        scene.pass(world.between(1_000, 5_000));
        scene.require(group.kind, "wakes for a write while a host is away", 0, areAsleep);
        end.run();
        scene.require(group.kind, "does not bring a host up to date that is back", 5_000, () -> {
            Shard back = away.shards.get(group);
            return back != null && back.leadership().leaderId() != null && back.hasAllWrites();
        });
    }

    /** One fault, or two on different hosts. In some of them, clients write and read. */
    private void faults() {
        long millis = world.oneOf(List.of(world.between(0, 1_500), world.between(1_500, 7_000), 7_000L));
        List<Runnable> ends = new ArrayList<>();
        for (Host host : scene.someHosts(world.percent(30) ? 2 : 1)) {
            scene.pass(world.between(0, ends.isEmpty() ? 300 : 2_000));
            if (!host.shards.isEmpty()) {
                ends.add(world.oneOf(List.of(Fault.values())).begin(host, millis));
            }
        }
        long untilRequests = world.between(0, millis);
        scene.pass(untilRequests);
        if (world.percent(35)) {
            world.oneOf(scene.groups).shards().stream().filter(Shard::runs).forEach(shard -> {
                shard.write();
                world.after(
                        TimeUnit.MILLISECONDS.toNanos(world.between(1, 500)),
                        () -> shard.read(Consistency.LINEARIZABLE));
            });
        }
        scene.pass(millis - untilRequests);
        scene.tell("next:", "the faults end");
        ends.forEach(Runnable::run);
        scene.pass(2_500); // A host may notice a fault just after its end.
    }

    /** The leader hears the first process only through its host, and has to keep the second one out all the same. */
    private void startClone(Group group) {
        scene.pass(
                4_000); // A clone that lacks the check of a late write would be refused as an older copy, without the
        // alarm.
        Shard leader = Objects.requireNonNull(group.leader());
        Host original = world.oneOf(
                        group.shards().stream().filter(shard -> shard != leader).toList())
                .host;
        Host clone = new Host(original.id, scene, original);
        scene.count(Reached.CLONE);
        clone.start(List.of(group));
        clone.shards.values().forEach(shard -> shard.mayEnd = true);
        scene.require(
                leader, "does not raise the alarm of a cloned disk", 7_000, () -> leader.shows(Alarm.Kind.CLONED_DISK));
    }
}
