package io.reactorraft.simulation.deployment;

import io.reactorraft.Member;
import io.reactorraft.RaftConfig;
import io.reactorraft.simulation.hosts.HostRun;
import io.reactorraft.simulation.tables.Note;
import io.reactorraft.simulation.tables.Release;
import io.reactorraft.simulation.tables.TableHistory;
import io.reactorraft.simulation.tables.Workload;
import io.reactorraft.testkit.SimulationReport;
import io.reactorraft.testkit.internal.memory.InMemoryDisk;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;

/** One seed of the {@link Workload} of the tables under faults. Every fourth seed has a database, and the others have fixed members. */
public final class TablesRun implements Workload.Surroundings {
    static final Duration BEAT = Duration.ofMillis(400);

    /** For a takeover, and for the longest pause of a timer that has failed. */
    private static final long RECOVERY_MILLIS = 150_000;

    private final SimulatedWorld world;
    private final Stage stage;
    private final @Nullable SimulatedStore store;
    private final List<Member> members;
    private final Strains strains;
    private final List<TablesInstance> running = new ArrayList<>();
    private final List<SleepingThreads> threads = new ArrayList<>();
    private final List<Note> notes = new ArrayList<>();
    private final Map<String, Long> reached = new TreeMap<>();
    private String bookmark = "";
    private int starts;
    private boolean isCalm;

    private enum Fault {
        CRASH,
        CRASH_OF_ALL,
        STOP,
        PAUSE,
        PARTITION,
        LONG_PARTITION,
        LAG,
        STALL,
        HANDOVER
    }

    private TablesRun(SimulatedWorld world, boolean hasStore, Strains strains) {
        RaftConfig config = RaftConfig.defaults()
                .withHeartbeatInterval(Duration.ofMillis(world.oneOf(List.of(100, 333))))
                .withSnapshotEntries(world.oneOf(List.of(0, 20, 50)))
                .withSnapshotPause(Duration.ZERO)
                .withKeepEntries(world.oneOf(List.of(2, 5_000)));
        this.world = world;
        this.stage = new Stage(world, new Setup(12_000, 5, 0, 20, true, config, hasStore, 0));
        this.store = hasStore ? new SimulatedStore(stage) : null;
        this.members = IntStream.rangeClosed(1, hasStore ? (int) world.between(2, 3) : 3)
                .mapToObj(number -> Member.voter("n" + number, "10.0.0." + number + ":7001"))
                .toList();
        this.strains = strains;
    }

    /** Runs the seed on the caller's thread. The story, if there is one, is told every step. */
    public static HostRun.Result run(long seed, @Nullable Consumer<String> story) {
        SimulatedWorld world = new SimulatedWorld(seed, story);
        TablesRun run = new TablesRun(world, seed % 4 == 0, Strains.of(seed));
        try {
            run.play(seed % 8 == 0);
            SimulationReport report = world.report(seed);
            return new HostRun.Result(report.events(), report.digest(), run.reached, report.violation());
        } finally {
            run.threads.forEach(SleepingThreads::close);
        }
    }

    private void play(boolean hasSurvivor) {
        world.longestTravel(Stage.nanos(world.oneOf(List.of(1, 5, 20))));
        members.forEach(member -> running.add(start(member, null, Release.OLD)));
        expect("a first answer", () -> notes.stream().anyMatch(note -> note.kind() == Note.Kind.ANSWERED));
        if (strains.hasReleases()) {
            // The old classes are recorded first, as in the life of an application.
            expect("the old release starts", () -> running.stream().allMatch(each -> each.hasStarted));
            deploy(world.oneOf(running), Release.NEW);
        }
        for (int left = 3; left > 0; left--) {
            stage.pass(world.between(200, 1_200));
            // Most faults are meant to meet a transaction on its way.
            stage.pass(BEAT.toMillis() - world.now() / Stage.nanos(1) % BEAT.toMillis());
            stage.passUpTo(60);
            TablesInstance leader =
                    running.stream().filter(TablesInstance::leads).findFirst().orElse(running.getFirst());
            strike(world.oneOf(List.of(Fault.values())), world.percent(50) ? leader : world.oneOf(running));
            stage.pass(world.between(0, 2_500));
            if (left == 1 || world.percent(70)) {
                heal();
            }
        }
        if (hasSurvivor) {
            outliveMembership(world.oneOf(running));
        }
        isCalm = true;
        running.forEach(TablesInstance::calmDown);
        if (strains.hasReleases()) {
            rollBackAndOut();
        }
        if (strains.hasSlowFunctions()) {
            commitSlowTransaction();
        }
        stage.pass(500);
        finish();
    }

    private void rollBackAndOut() {
        if (world.percent(50)) {
            for (TablesInstance each : List.copyOf(running)) {
                if (each.release == Release.NEW) {
                    expect("the new release starts", () -> each.hasStarted);
                    complete(
                            "the new release sets a timer",
                            each.parcels().setLastTimer().then());
                    deploy(each, Release.OLD);
                }
            }
            expect("the old release starts", () -> running.stream().allMatch(each -> each.hasStarted));
            complete(
                    "a timer runs after a rollback",
                    world.oneOf(running).parcels().passWaitingTimers());
            if (!strains.hasFullTables() && world.percent(4)) {
                reached.put("rollback of over a minute", 1L);
                stage.pass(62_000);
            }
        }
        // One new instance must be enough, so the timers and the outbox have to find it.
        if (running.stream().noneMatch(each -> each.release == Release.NEW)) {
            deploy(world.oneOf(running), Release.NEW);
        }
    }

    private void deploy(TablesInstance target, Release release) {
        target.stop();
        expect("a node stops", () -> !target.process.isRunning());
        if (!world.hasEnded()) {
            TablesInstance next = start(target.member, target.disk, release);
            running.set(running.indexOf(target), next);
            expect("the release " + release + " starts", () -> next.hasStarted);
        }
    }

    private void commitSlowTransaction() {
        expect(
                "each stuck function is interrupted, and the ballast is removed",
                () -> running.stream().allMatch(TablesInstance::isCalm));
        complete("each instance writes", Flux.fromIterable(running).flatMap(each -> each.workload.write()));
        complete("a slow transaction commits", world.oneOf(running).slow().commitBesideWriters());
    }

    private void finish() {
        running.forEach(each -> each.workload.stop());
        expect("all calls end, and each instance writes", () -> running.stream().allMatch(each -> each.isIdle));
        if (strains.hasFullTables()) {
            complete(
                    "timers and events drain in full tables",
                    world.oneOf(running).ballast().drainWhileFull(!strains.exceedsReserve()));
        }
        complete(
                "all timers and events are done, and the streams equal the table",
                Flux.fromIterable(running).flatMap(TablesInstance::drain));
        if (strains.register() != null) {
            strains.register().unhandled().forEach(token -> world.violation("a timer or an event is lost: " + token));
        }
        try {
            reached.putAll(TableHistory.check(notes));
        } catch (AssertionError violation) {
            world.violation(String.valueOf(violation.getMessage()));
        }
    }

    /** The instance continues with its callers and streams, but its replica is replaced. That needs a database. */
    private void outliveMembership(TablesInstance survivor) {
        stage.pass(3_000);
        String before = survivor.node.id();
        if (world.percent(30)) {
            running.stream().filter(each -> !each.equals(survivor)).forEach(TablesInstance::end);
        } else {
            survivor.process.moveTo(1, false);
        }
        stage.await(45_000, () -> !survivor.node.id().equals(before));
        heal();
        stage.pass(3_000);
        if (!survivor.node.id().equals(before)) {
            reached.put("replaced replica", 1L);
        }
    }

    private void expect(String what, BooleanSupplier condition) {
        if (!stage.await(RECOVERY_MILLIS, condition)) {
            world.violation("not within " + RECOVERY_MILLIS + " ms: " + what + "; " + running);
        }
    }

    private void complete(String what, Publisher<Void> work) {
        AtomicBoolean isDone = new AtomicBoolean();
        Flux.from(work)
                .subscribe(_ -> {}, failure -> world.violation(what + ", but: " + failure), () -> isDone.set(true));
        expect(what, isDone::get);
    }

    private void strike(Fault fault, TablesInstance target) {
        world.tell(target.name, () -> "meets the fault " + fault);
        reached.merge(fault + (store == null ? "" : " with a database"), 1L, Long::sum);
        switch (fault) {
            case CRASH -> target.end();
            case CRASH_OF_ALL -> running.forEach(TablesInstance::end);
            case STOP -> target.stop();
            case PAUSE -> target.process.pause(Stage.nanos(world.between(100, 4_000)));
            case PARTITION -> target.process.moveTo(1, world.percent(50));
            case LONG_PARTITION -> {
                target.process.moveTo(1, false);
                stage.pass(world.percent(25) ? 16_000 : 2_000);
            }
            case LAG -> {
                if (store == null) {
                    target.applier.lag(Stage.nanos(world.between(20, 300)));
                } else {
                    store.fail(world.oneOf(List.of(SimulatedStore.Fault.BUSY, SimulatedStore.Fault.RARE_ERRORS)));
                }
            }
            case STALL -> {
                if (store == null) {
                    target.disk.hold();
                } else {
                    store.fail(world.oneOf(List.of(SimulatedStore.Fault.SILENT, SimulatedStore.Fault.LOSES_ANSWERS)));
                }
            }
            case HANDOVER -> {
                String heir = world.oneOf(running).node.id();
                target.process.after(
                        0,
                        () -> target.node
                                .transferLeadership(heir)
                                .onErrorComplete()
                                .subscribe());
            }
        }
    }

    private void heal() {
        if (store != null) {
            store.heal();
        }
        for (TablesInstance each : running) {
            each.process.moveTo(0, false);
            each.applier.lag(0);
            each.disk.release();
        }
        expect("a node stops", () -> running.stream().noneMatch(each -> each.isStopping && each.process.isRunning()));
        running.replaceAll(each -> each.process.isRunning()
                ? each
                : start(each.member, each.disk, world.oneOf(List.of(Release.values()))));
    }

    private TablesInstance start(Member member, @Nullable InMemoryDisk disk, Release release) {
        // With a database, a founder of version 7 would record the table before the others have joined.
        boolean hasOldRules = strains.hasReleases()
                && strains.hasOldRules()
                && release == Release.OLD
                && (store != null || member.equals(members.getFirst()) || world.percent(50));
        TablesInstance.Place place = new TablesInstance.Place("p" + ++starts, member, members, store, disk);
        TablesInstance started = new TablesInstance(stage, place, release, hasOldRules, strains, this);
        threads.add(started.threads);
        if (isCalm) {
            started.calmDown();
        }
        return started;
    }

    @Override
    public long nanos() {
        return world.now();
    }

    @Override
    public void note(Note note) {
        world.tell("workload", note::toString);
        notes.add(note);
        if (note.kind() == Note.Kind.WRONG) {
            world.violation(note.text());
        }
    }

    @Override
    public String swap(String next) {
        String earlier = bookmark;
        bookmark = next;
        return earlier;
    }
}
