package io.reactorraft.simulation.deployment;

import io.reactorraft.Discovery;
import io.reactorraft.Member;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.StateMachine;
import io.reactorraft.VirtualNode;
import io.reactorraft.coordination.VirtualCoordination;
import io.reactorraft.coordination.table.TableSettings;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.simulation.hosts.HostRun;
import io.reactorraft.simulation.tables.Note;
import io.reactorraft.simulation.tables.TableHistory;
import io.reactorraft.simulation.tables.Workload;
import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.testkit.SimulationReport;
import io.reactorraft.testkit.internal.memory.InMemoryDisk;
import io.reactorraft.testkit.internal.memory.InMemoryLogStore;
import io.reactorraft.testkit.internal.memory.InMemorySnapshotStore;
import io.reactorraft.testkit.internal.processes.SimulatedProcess;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import io.reactorraft.testkit.internal.processes.VirtualInstance;
import io.reactorraft.testkit.internal.world.VirtualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** One seed of the {@link Workload} of the tables under faults. Every fourth seed has a database, and the others have fixed members. */
public final class TablesRun implements Workload.Surroundings {
    private static final Duration BEAT = Duration.ofMillis(400);

    /** It is short, so that pauses and partitions move the timers and the outbox to another instance. */
    private static final Duration SESSION = Duration.ofSeconds(2);

    /** For a takeover, and for the longest pause of a timer that has failed. */
    private static final long RECOVERY_MILLIS = 150_000;

    private final SimulatedWorld world;
    private final Stage stage;
    private final @Nullable SimulatedStore store;
    private final List<Member> members;
    private final List<Application> running = new ArrayList<>();
    private final List<Note> notes = new ArrayList<>();
    private final Map<String, Long> reached = new TreeMap<>();
    private String bookmark = "";
    private int starts;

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

    private TablesRun(SimulatedWorld world, boolean hasStore) {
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
    }

    /** Runs the seed on the caller's thread. The story, if there is one, is told every step. */
    public static HostRun.Result run(long seed, @Nullable Consumer<String> story) {
        SimulatedWorld world = new SimulatedWorld(seed, story);
        TablesRun run = new TablesRun(world, seed % 4 == 0);
        run.play(seed % 8 == 0);
        SimulationReport report = world.report(seed);
        return new HostRun.Result(report.events(), report.digest(), run.reached, report.violation());
    }

    private void play(boolean hasSurvivor) {
        world.longestTravel(Stage.nanos(world.oneOf(List.of(1, 5, 20))));
        members.forEach(member -> running.add(new Application(member, null)));
        expect("a first answer", () -> notes.stream().anyMatch(note -> note.kind() == Note.Kind.ANSWERED));
        for (int left = 3; left > 0; left--) {
            stage.pass(world.between(200, 1_200));
            // Most faults are meant to meet a transaction on its way.
            stage.pass(BEAT.toMillis() - world.now() / Stage.nanos(1) % BEAT.toMillis());
            stage.passUpTo(60);
            Application leader =
                    running.stream().filter(Application::leads).findFirst().orElse(running.getFirst());
            strike(world.oneOf(List.of(Fault.values())), world.percent(50) ? leader : world.oneOf(running));
            stage.pass(world.between(0, 2_500));
            if (left == 1 || world.percent(70)) {
                heal();
            }
        }
        if (hasSurvivor) {
            outliveMembership(world.oneOf(running));
        }
        stage.pass(500);
        running.forEach(each -> each.workload.stop());
        expect("all calls end, and each instance writes", () -> running.stream().allMatch(each -> each.isIdle));
        running.forEach(each -> each.begin(each.workload.drain()));
        expect(
                "all timers and events are done, and the streams equal the table",
                () -> running.stream().allMatch(each -> each.isIdle));
        try {
            reached.putAll(TableHistory.check(notes));
        } catch (AssertionError violation) {
            world.violation(String.valueOf(violation.getMessage()));
        }
    }

    /** The instance continues with its callers and streams, but its replica is replaced. That needs a database. */
    private void outliveMembership(Application survivor) {
        stage.pass(3_000);
        String before = survivor.node.id();
        if (world.percent(30)) {
            running.stream().filter(each -> !each.equals(survivor)).forEach(Application::end);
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

    private void strike(Fault fault, Application target) {
        world.tell(target.name, () -> "meets the fault " + fault);
        reached.merge(fault + (store == null ? "" : " with a database"), 1L, Long::sum);
        switch (fault) {
            case CRASH -> target.end();
            case CRASH_OF_ALL -> running.forEach(Application::end);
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
        for (Application each : running) {
            each.process.moveTo(0, false);
            each.applier.lag(0);
            each.disk.release();
        }
        expect("a node stops", () -> running.stream().noneMatch(each -> each.isStopping && each.process.isRunning()));
        running.replaceAll(each -> each.process.isRunning() ? each : new Application(each.member, each.disk));
    }

    @Override
    public long nanos() {
        return world.now();
    }

    @Override
    public void note(Note note) {
        world.tell("workload", note::toString);
        notes.add(note);
    }

    @Override
    public String swap(String next) {
        String earlier = bookmark;
        bookmark = next;
        return earlier;
    }

    /** One process, which starts at once. With a database, its disk and its applier are not used. */
    private final class Application {
        private final String name = "p" + ++starts;
        private final Member member;
        private final SimulatedProcess process;
        private final InMemoryDisk disk;
        private final VirtualScheduler applier;
        private final RaftNode<Void, Void> node;
        private final Workload workload;
        private boolean isIdle;
        private boolean isStopping;

        Application(Member member, @Nullable InMemoryDisk earlier) {
            long skew = stage.setup().largestSkewMillis();
            this.member = member;
            this.process = world.newProcess(member.address(), world.between(-skew, skew), 0);
            this.disk = earlier == null ? process.newDisk() : earlier;
            this.applier = (VirtualScheduler) process.newThread();
            Map<String, StateMachine<?, ?>> parts = Map.of("coordination", VirtualCoordination.newState());
            this.node = store == null ? fixedMember(parts) : instanceIn(store, parts);
            Tables tables = VirtualCoordination.tables(
                    VirtualCoordination.of(node, process, SESSION), process, TableSettings.DEFAULTS);
            this.workload = new Workload(name, tables, TablesRun.this, process.newThread(), process.nextSeed(), BEAT);
            node.leadership().subscribe(shown -> world.tell(name, shown::toString));
            node.closed().subscribe(_ -> {}, failure -> world.violation(name + " fails: " + failure));
            begin(node.start().then(Mono.defer(workload::run)));
        }

        private RaftNode<Void, Void> fixedMember(Map<String, StateMachine<?, ?>> parts) {
            return VirtualNode.create(
                    new VirtualNode.Place(
                            member,
                            members,
                            List.of(),
                            stage.setup().config(),
                            process.newTransport(),
                            new InMemoryLogStore(disk),
                            new InMemorySnapshotStore(disk)),
                    VirtualNode.electionOnly(),
                    parts,
                    new VirtualNode.Clockwork(
                            process.newThread(),
                            applier,
                            process.newThread(),
                            process.wallClock(),
                            process::nanoTime,
                            process.nextSeed()));
        }

        private RaftNode<Void, Void> instanceIn(SimulatedStore database, Map<String, StateMachine<?, ?>> parts) {
            Setup setup = stage.setup();
            return VirtualInstance.create(
                    process,
                    new VirtualInstance.Settings(
                            Discovery.inStore(database.of(process)),
                            Map.of(),
                            setup.config(),
                            Duration.ofMillis(setup.settleMillis()),
                            setup.maxVoters(),
                            RaftMetrics.NONE),
                    VirtualNode.electionOnly(),
                    parts,
                    () -> new InMemoryLogStore(process.newDisk()));
        }

        void begin(Mono<Void> work) {
            isIdle = false;
            work.onErrorComplete(_ -> isStopping)
                    .subscribe(_ -> {}, failure -> world.violation(name + " fails: " + failure), () -> isIdle = true);
        }

        boolean leads() {
            return process.isRunning() && node.status().leadership().leading();
        }

        void stop() {
            isStopping = true;
            process.after(0, () -> node.stop().doOnTerminate(this::end).subscribe());
        }

        void end() {
            if (world.percent(50)) {
                process.kill();
            } else {
                process.vanish();
            }
            disk.losePower();
        }

        @Override
        public String toString() {
            return name + " (" + (isIdle ? "done, " : "busy, ") + node.status().leadership() + ")";
        }
    }
}
