package io.reactorraft.simulation.deployment;

import io.reactorraft.Codec;
import io.reactorraft.Discovery;
import io.reactorraft.Member;
import io.reactorraft.RaftNode;
import io.reactorraft.StateMachine;
import io.reactorraft.VirtualNode;
import io.reactorraft.coordination.VirtualCoordination;
import io.reactorraft.coordination.internal.rules.Rules;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.table.TableSettings;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.json.JacksonRows;
import io.reactorraft.simulation.tables.Ballast;
import io.reactorraft.simulation.tables.FrozenReaders;
import io.reactorraft.simulation.tables.Parcels;
import io.reactorraft.simulation.tables.Release;
import io.reactorraft.simulation.tables.SlowFunctions;
import io.reactorraft.simulation.tables.Workload;
import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.testkit.internal.memory.InMemoryDisk;
import io.reactorraft.testkit.internal.memory.InMemoryLogStore;
import io.reactorraft.testkit.internal.memory.InMemorySnapshotStore;
import io.reactorraft.testkit.internal.processes.SimulatedProcess;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import io.reactorraft.testkit.internal.processes.VirtualInstance;
import io.reactorraft.testkit.internal.world.VirtualScheduler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** One process of a {@link TablesRun}, which starts at once. With a database, its disk and its applier are not used. */
final class TablesInstance {
    /** It is short, so that pauses and partitions move the timers and the outbox to another instance. */
    private static final Duration SESSION = Duration.ofSeconds(2);

    /** All processes share the JSON codecs, because creating one takes longer than a seed. */
    private static final Map<Class<?>, Codec<?>> JSON_CODECS = new ConcurrentHashMap<>();

    private static final TableSettings SETTINGS = TableSettings.DEFAULTS
            .withCodecs(type -> type.isRecord()
                    ? JSON_CODECS.computeIfAbsent(
                            type, _ -> JacksonRows.codecs().apply(type))
                    : TableSettings.DEFAULTS.codecs().apply(type))
            .withQuotaBytes(64 << 20); // the default depends on the heap, and a seed must not

    final String name;
    final Member member;
    final Release release;
    final SimulatedProcess process;
    final SleepingThreads threads;
    final InMemoryDisk disk;
    final VirtualScheduler applier;
    final RaftNode<Void, Void> node;
    final Workload workload;
    boolean hasStarted;
    boolean isIdle;
    boolean isStopping;

    private final Stage stage;
    private final SimulatedWorld world;
    private final @Nullable SlowFunctions slow;
    private final @Nullable Ballast ballast;
    private final @Nullable FrozenReaders frozen;
    private final @Nullable Parcels parcels;
    private boolean hasBallast;

    /** @param disk that of the member's earlier process */
    record Place(
            String name,
            Member member,
            List<Member> members,
            @Nullable SimulatedStore store,
            @Nullable InMemoryDisk disk) {}

    TablesInstance(
            Stage stage,
            Place place,
            Release release,
            boolean hasOldRules,
            Strains strains,
            Workload.Surroundings around) {
        long skew = stage.setup().largestSkewMillis();
        this.stage = stage;
        this.world = stage.world();
        this.name = place.name;
        this.member = place.member;
        this.release = release;
        this.process = world.newProcess(member.address(), world.between(-skew, skew), 0);
        this.threads = new SleepingThreads(process);
        this.disk = place.disk == null ? process.newDisk() : place.disk;
        this.applier = (VirtualScheduler) process.newThread();
        Map<String, StateMachine<?, ?>> parts =
                Map.of("coordination", new CoordinationState(hasOldRules ? Rules.SIXTH_VERSION : Rules.LATEST_VERSION));
        this.node = place.store == null ? fixedMember(place.members, parts) : instanceIn(place.store, parts);
        Tables tables = VirtualCoordination.tables(
                VirtualCoordination.of(node, process, SESSION),
                process,
                strains.hasFullTables() ? SETTINGS.withQuotaBytes(Ballast.QUOTA_BYTES) : SETTINGS,
                strains.hasSlowFunctions() ? threads.scheduler() : process.newThread(),
                strains.hasFrozenReaders() ? FrozenReaders.BUDGET_BYTES : Long.MAX_VALUE);
        this.workload = new Workload(name, tables, around, process.newThread(), process.nextSeed(), TablesRun.BEAT);
        this.slow =
                strains.hasSlowFunctions() ? new SlowFunctions(workload, threads, strains.hasStuckFunctions()) : null;
        this.ballast = strains.hasFullTables() ? new Ballast(workload) : null;
        this.frozen = strains.hasFrozenReaders() ? new FrozenReaders(workload) : null;
        this.parcels = strains.register() == null ? null : new Parcels(workload, release, strains.register());
        this.hasBallast = ballast != null;
        start();
    }

    private RaftNode<Void, Void> fixedMember(List<Member> members, Map<String, StateMachine<?, ?>> parts) {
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

    private void start() {
        node.leadership().subscribe(shown -> world.tell(name, shown::toString));
        node.closed().subscribe(_ -> {}, failure -> world.violation(name + " fails: " + failure));
        Mono<Void> work = Mono.defer(() -> Mono.when(
                workload.run(),
                with(ballast, Ballast::run).doOnSuccess(_ -> hasBallast = false),
                with(frozen, FrozenReaders::run),
                with(parcels, Parcels::verify)
                        .doOnSuccess(_ -> hasStarted = true)
                        .then(with(parcels, Parcels::run))));
        node.start()
                .then(work)
                .onErrorComplete(_ -> isStopping)
                .subscribe(_ -> {}, failure -> world.violation(name + " fails: " + failure), () -> isIdle = true);
    }

    private static <T> Mono<Void> with(@Nullable T strain, Function<T, Mono<Void>> work) {
        return strain == null ? Mono.empty() : work.apply(strain);
    }

    /** As {@link Workload#drain}. */
    Mono<Void> drain() {
        return workload.drain().then(with(frozen, FrozenReaders::drain));
    }

    /** Makes no further function slow, and fills the tables no more. */
    void calmDown() {
        if (slow != null) {
            slow.calmDown();
        }
        if (ballast != null) {
            ballast.calmDown();
        }
    }

    boolean isCalm() {
        return hasStarted && !hasBallast && (slow == null || slow.isAwake());
    }

    SlowFunctions slow() {
        return Objects.requireNonNull(slow);
    }

    Ballast ballast() {
        return Objects.requireNonNull(ballast);
    }

    Parcels parcels() {
        return Objects.requireNonNull(parcels);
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
        return name + " (" + release + ", " + (isIdle ? "done, " : "busy, ")
                + node.status().leadership() + ")";
    }
}
