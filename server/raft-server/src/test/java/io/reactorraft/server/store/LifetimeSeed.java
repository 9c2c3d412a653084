package io.reactorraft.server.store;

import io.reactorraft.Consistency;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import reactor.core.publisher.Mono;

/** One seed of {@link LifetimeSimulationTest}: a few faults, with writes and an election every second during and between them. One thread. */
final class LifetimeSeed {
    private static final int FAULTS = 4;
    private static final int TICKS_PER_SECOND = 5;
    private static final int PATIENCE_SECONDS = 60;

    private final long seed;
    private final Duration clockError;
    private final SimulatedWorld world;
    private final LifetimeCluster cluster;
    private final LifetimeLedger ledger;
    private final LifetimeWrites writes;
    private final List<Fault> faults = new ArrayList<>();
    private long ticks;

    private enum Fault {
        RESTART,
        PARTITION,
        OUTAGE,
        IDLENESS,
        RESTORE,
        FORCED_CLUSTER
    }

    LifetimeSeed(long seed) {
        this.seed = seed;
        clockError = Duration.ofDays(seed % 3 - 1);
        world = new SimulatedWorld(seed, null);
        // A member that uses a map has a session. Only without its heartbeats does the time of an idle log stand still.
        cluster = new LifetimeCluster(world, clockError, seed % 4 != 0);
        ledger = cluster.ledger();
        writes = new LifetimeWrites(world, ledger);
    }

    /** Answers the kinds of events that have happened. */
    Set<String> run() {
        world.longestTravel(TimeUnit.MILLISECONDS.toNanos(world.oneOf(List.of(1, 5, 30))));
        startMissing();
        work(3);
        for (int i = 0; i < FAULTS; i++) {
            Fault fault = world.oneOf(List.of(Fault.values()));
            faults.add(fault);
            inflict(fault);
            startMissing();
            work(world.between(2, 8));
        }
        answerOf("a last command is applied", anyMember().node().propose(StoreFixture.hashRequest()));
        rest(66); // the replicas compare their hashes within a minute
        await(
                "the map lists the members that are registered",
                () -> cluster.running().stream().allMatch(LifetimeProcess::isListedAsItWants));
        return ledger.reached();
    }

    /** Two runs of a seed have the same number. */
    long events() {
        return world.report(seed).events();
    }

    private void inflict(Fault fault) {
        ledger.faultBegins();
        String victim = world.oneOf(LifetimeCluster.IDS);
        switch (fault) {
            case RESTART -> {
                cluster.kill(victim);
                ledger.faultEnds();
                work(world.between(0, 8));
            }
            case PARTITION -> {
                cluster.member(victim).process().moveTo(1, world.percent(50));
                work(world.between(1, 8));
                cluster.member(victim).process().moveTo(0, false);
            }
            case OUTAGE -> {
                cluster.killAll();
                Duration outage = passOutage();
                if (hidesTheClockError(outage)) {
                    startAllBut(LifetimeCluster.ODD);
                } else if (world.percent(50)) {
                    startAllBut(victim);
                }
            }
            case IDLENESS -> {
                ledger.faultEnds();
                rest(world.between(20, 40));
                ledger.faultBegins();
                cluster.killAll();
                if (world.percent(50)) {
                    startAllBut(victim);
                }
            }
            case RESTORE -> {
                LifetimeProcess.Backup backup =
                        answerOf("a backup is taken", anyMember().backup());
                work(1);
                cluster.restore(backup);
                passOutage();
            }
            case FORCED_CLUSTER -> {
                // The clock of a member that is alone is the clock of most voters, so it has to be right.
                cluster.forceNewCluster("n1");
                passOutage();
                start("n1");
            }
        }
    }

    private Duration passOutage() {
        Duration outage = Duration.ofSeconds(world.oneOf(List.of(0, 5, 30, 1_000, 10_000, 150_000)));
        pass(outage);
        return outage;
    }

    /**
     * A known limit, which the seeds avoid. After such an outage, a clock that is behind has passed the time of the log. Two members cannot tell
     * then which of their clocks is right. They take the earlier clock, and their new keys expire early once the third member is back.
     */
    private boolean hidesTheClockError(Duration outage) {
        return clockError.isNegative() && outage.compareTo(clockError.abs()) > 0;
    }

    /** Two members are the group for a while. */
    private void startAllBut(String late) {
        LifetimeCluster.IDS.stream().filter(id -> !id.equals(late)).forEach(this::start);
        awaitGroup();
        work(world.between(0, 4));
        rest(world.between(0, 6));
    }

    private void startMissing() {
        ledger.faultBegins();
        int first = (int) world.between(0, 2);
        for (int i = 0; i < 3; i++) {
            String id = LifetimeCluster.IDS.get((first + i) % 3);
            if (!cluster.runs(id)) {
                start(id);
            }
        }
        awaitGroup();
    }

    /** The first put waits in the node, so that a new leader stamps it as early as it can. */
    private void start(String id) {
        LifetimeProcess started = cluster.start(id);
        pass(Duration.ofMillis(world.between(10, 300)));
        writes.putLonelyKey(started);
        started.send(started.node().ready().doOnSuccess(ready -> writes.putLonelyKey(started)));
    }

    private void awaitGroup() {
        await(
                "all members that run are ready, and all members vote",
                () -> cluster.running().stream()
                        .allMatch(member -> member.isReady()
                                && member.node().status().peers().stream()
                                        .noneMatch(peer -> peer.member().learner())));
        cluster.running()
                .forEach(member -> answerOf("a member catches up", member.node().readIndex(Consistency.LINEARIZABLE)));
        ledger.faultEnds();
    }

    private LifetimeProcess anyMember() {
        return world.oneOf(cluster.running());
    }

    private void work(long seconds) {
        for (long i = 0; i < seconds * TICKS_PER_SECOND; i++) {
            writes.writeAnything(anyMember());
            if (++ticks % TICKS_PER_SECOND == 0) {
                // At any moment of the tick, so that some writes are under way.
                world.after(TimeUnit.MILLISECONDS.toNanos(world.between(0, 199)), this::elect);
            }
            tick();
        }
    }

    private void elect() {
        List<LifetimeProcess> followers =
                cluster.running().stream().filter(member -> !member.leads()).toList();
        for (LifetimeProcess member : cluster.running()) {
            if (member.leads() && !followers.isEmpty()) {
                member.send(member.node()
                        .transferLeadership(world.oneOf(followers).node().id())
                        .doOnNext(next -> ledger.reached().add("election")));
            }
        }
    }

    /** The group counts as idle after two seconds without writes. */
    private void rest(long seconds) {
        for (long i = 0; i < seconds * TICKS_PER_SECOND; i++) {
            ledger.idle(i >= 2 * TICKS_PER_SECOND);
            tick();
        }
        ledger.idle(false);
    }

    private <T> T answerOf(String what, Mono<T> request) {
        CompletableFuture<T> answer = request.retry(5).toFuture();
        await(what, answer::isDone);
        return answer.join();
    }

    private void await(String what, BooleanSupplier reached) {
        for (int i = 0; !reached.getAsBoolean(); i++) {
            ledger.require(i < PATIENCE_SECONDS * TICKS_PER_SECOND, () -> "it takes too long until " + what);
            tick();
        }
    }

    private void tick() {
        cluster.running().forEach(LifetimeProcess::look);
        pass(Duration.ofSeconds(1).dividedBy(TICKS_PER_SECOND));
    }

    private void pass(Duration time) {
        long limit = world.now() + time.toNanos();
        boolean goesOn = true;
        while (goesOn) {
            goesOn = world.step(limit);
        }
        if (world.hasEnded()) {
            throw new AssertionError("seed " + seed + ", after " + faults + ": "
                    + world.report(seed).violation());
        }
    }
}
