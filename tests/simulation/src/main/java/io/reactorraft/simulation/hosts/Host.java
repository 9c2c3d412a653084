package io.reactorraft.simulation.hosts;

import io.reactorraft.Member;
import io.reactorraft.RaftConfig;
import io.reactorraft.internal.context.NodeServices;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.node.VirtualHost;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.internal.threads.NodeThreads;
import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.spi.Tracing;
import io.reactorraft.testkit.internal.processes.SimulatedProcess;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposables;
import reactor.core.scheduler.Scheduler;

/** A machine with one {@link Disk}, and with one process at a time. */
final class Host {
    static final String CLUSTER = "simulated";

    /** The sizes fit a disk of {@link Disk#TOTAL_BYTES}. An idle group with this heartbeat costs few events. */
    private static final RaftConfig CONFIG = RaftConfig.defaults()
            .withHeartbeatInterval(Duration.ofMillis(250))
            .withSnapshotLogBytes(Scene.MIB / 2)
            .withSnapshotPause(Duration.ofSeconds(1))
            .withKeepEntries(2);

    final String id;
    final Scene scene;

    /** The groups that the operator has stopped here. A new process does not start them. */
    final Set<Group> stopped = new HashSet<>();

    private final Map<Group, Shard> shards = new LinkedHashMap<>();
    private SimulatedProcess process;
    private Disk disk;
    private boolean isFounder = true;
    private int side;
    private @Nullable Running running;

    /** What the nodes of one process share. */
    private record Running(Scheduler loop, VirtualHost nodes, Wire wire, DiskLog log, DiskSnapshots snapshots) {}

    Host(String id, Scene scene) {
        this.id = id;
        this.scene = scene;
        this.process = scene.world.newProcess(member().address(), 0);
        this.disk = new Disk(this, process.newDisk(), scene.world.newHost(id).dataDir());
        process.kill();
    }

    Member member() {
        return Member.voter(id, id + ":7000");
    }

    Disk disk() {
        return disk;
    }

    SimulatedProcess process() {
        return process;
    }

    boolean isUp() {
        return running != null;
    }

    private Running running() {
        return Objects.requireNonNull(running, "the host is down");
    }

    Wire wire() {
        return running().wire;
    }

    DiskLog log() {
        return running().log;
    }

    DiskSnapshots snapshots() {
        return running().snapshots;
    }

    /** Null if the group has no node here. */
    @Nullable
    Shard shard(Group group) {
        return shards.get(group);
    }

    Collection<Shard> shards() {
        return shards.values();
    }

    /** Does nothing if a process runs. */
    void start() {
        if (running == null) {
            tell("starts");
            disk.restart(); // not at the crash: a node finishes its task, and may still read the log
            process = scene.world.newProcess(member().address(), 0);
            process.moveTo(side, false);
            Scheduler loop = process.newThread();
            running = new Running(
                    loop,
                    new VirtualHost(process, List.of(loop)),
                    new Wire(this),
                    new DiskLog(this),
                    new DiskSnapshots(this));
            scene.groupsOf(this).stream()
                    .filter(group -> !stopped.contains(group))
                    .forEach(this::start);
        }
    }

    void start(Group group) {
        Shard shard = new Shard(
                this,
                group,
                process,
                chain -> running().nodes.create(settings(group), services(), Machines.of(chain), threads()));
        shards.put(group, shard);
        shard.node.closed().subscribe(ending -> ended(shard, ending), failure -> ended(shard, failure));
        shard.node.start().subscribe(nothing -> {}, failure -> {}); // closed() tells why
    }

    private void ended(Shard shard, Object why) {
        shard.tell("ends: " + why);
        shards.remove(shard.group, shard);
        if (shard.mayEnd) {
            return;
        }
        if (Rules.mayBelieveStaleMember(shard, why)) {
            scene.after(1_000, () -> startAgain(shard));
        } else {
            shard.violation("has ended without need: " + why);
        }
    }

    /** A new process has started the group by itself. */
    private void startAgain(Shard ended) {
        if (ended.process.isRunning()) {
            start(ended.group);
        }
    }

    /** A shard that returns has its first members as before. A new machine only knows where to ask. */
    private NodeSettings settings(Group group) {
        List<Member> members = group.hosts.stream().map(Host::member).toList();
        List<String> others = members.stream()
                .filter(member -> !member.id().equals(id))
                .map(Member::address)
                .toList();
        return new NodeSettings(
                CLUSTER,
                group.id,
                member(),
                member().address(),
                isFounder ? members : List.of(),
                Set.of(),
                disk.path,
                CONFIG,
                isFounder ? List.of() : others,
                null);
    }

    private NodeServices services() {
        RaftMetrics metrics = (metric, groupId, peerId, value) -> scene.rules.recorded(this, groupId, metric);
        return new NodeServices(wire(), false, log(), false, snapshots(), false, metrics, Tracing.NONE);
    }

    private NodeThreads threads() {
        Scheduler signals = process.newThread();
        return new NodeThreads(
                running().loop,
                process.newThread(),
                signals,
                signals,
                Disposables.never(),
                process.wallClock(),
                process::nanoTime,
                process.nextSeed());
    }

    /** The process dies, and what it has not synced is lost. */
    void crash() {
        if (running != null) {
            tell("crashes");
            running = null;
            shards.clear();
            process.kill();
        }
    }

    /** The next process has an empty disk. */
    void loseDisk() {
        crash();
        disk = new Disk(this, process.newDisk(), scene.world.newHost(id).dataDir());
        isFounder = false;
    }

    /** Only hosts of the same side reach each other. All begin on side 0. */
    void moveTo(int other) {
        if (side != other) {
            tell("moves to side " + other + " of the network");
            side = other;
            process.moveTo(other, false);
        }
    }

    boolean isBeside(Host other) {
        return side == other.side;
    }

    void tell(String what) {
        scene.world.tell(id, () -> what);
    }
}
