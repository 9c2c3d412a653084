package io.reactorraft.server.store;

import io.reactorraft.Member;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.VirtualNode;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.testkit.internal.memory.InMemoryDisk;
import io.reactorraft.testkit.internal.memory.InMemoryLogStore;
import io.reactorraft.testkit.internal.memory.InMemorySnapshotStore;
import io.reactorraft.testkit.internal.processes.SimulatedProcess;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/** Three members with their disks and clocks, and what an operator does to them. Their transport probes clocks as the real one does. One thread. */
final class LifetimeCluster {
    static final List<String> IDS = List.of("n1", "n2", "n3");

    /** The only member whose clock may be wrong. */
    static final String ODD = "n3";

    /** A member that was away gets a snapshot instead of the log, and members restart from a snapshot. */
    private static final RaftConfig CONFIG = RaftConfig.defaults()
            .withSnapshotEntries(30)
            .withSnapshotPause(Duration.ofSeconds(1))
            .withKeepEntries(3);

    private final SimulatedWorld world;
    private final LifetimeLedger ledger;
    private final Duration clockError;
    private final boolean usesMap;
    private final Map<String, InMemoryDisk> disks = new HashMap<>();
    private final Map<String, LifetimeProcess> running = new TreeMap<>();
    private LifetimeProcess.@Nullable Backup restored;
    private @Nullable String survivor;
    private long forcedAfter;

    LifetimeCluster(SimulatedWorld world, Duration clockError, boolean usesMap) {
        this.world = world;
        this.clockError = clockError;
        this.usesMap = usesMap;
        this.ledger = new LifetimeLedger(world, this::describe);
    }

    LifetimeLedger ledger() {
        return ledger;
    }

    List<LifetimeProcess> running() {
        return List.copyOf(running.values());
    }

    boolean runs(String id) {
        return running.containsKey(id);
    }

    LifetimeProcess member(String id) {
        return Objects.requireNonNull(running.get(id));
    }

    private static String addressOf(String id) {
        return id + ":7000";
    }

    private static Member voter(String id) {
        return Member.voter(id, addressOf(id));
    }

    private static List<Member> founders() {
        return IDS.stream().map(LifetimeCluster::voter).toList();
    }

    LifetimeProcess start(String id) {
        long skew = world.between(-LifetimeLedger.SKEW_MILLIS, LifetimeLedger.SKEW_MILLIS)
                + (id.equals(ODD) ? clockError.toMillis() : 0);
        SimulatedProcess process = world.newProcess(addressOf(id), skew, world.between(-100, 100));
        InMemoryDisk disk = disks.computeIfAbsent(id, none -> restoreOnto(process.newDisk(), id));
        List<String> joinVia = survivor == null || id.equals(survivor) ? List.of() : List.of(addressOf(survivor));
        List<Member> founders = joinVia.isEmpty() ? founders() : List.of();
        VirtualNode.Place place = new VirtualNode.Place(
                voter(id),
                founders,
                joinVia,
                CONFIG,
                process.newTransport(),
                new InMemoryLogStore(disk),
                new InMemorySnapshotStore(disk));
        LifetimeProcess started = new LifetimeProcess(process, place, forcedAfter, ledger);
        forcedAfter = 0;
        running.put(id, started);
        started.start(usesMap);
        return started;
    }

    void kill(String id) {
        member(id).process().kill();
        running.remove(id);
        Objects.requireNonNull(disks.get(id)).losePower();
    }

    void killAll() {
        List.copyOf(running.keySet()).forEach(this::kill);
    }

    /** All members lose their disks. They begin with the backup when they start. */
    void restore(LifetimeProcess.Backup backup) {
        killAll();
        disks.clear();
        restored = backup;
        survivor = null;
    }

    /** The backup of a server has only the store. That of an application has the coordination, too. */
    private InMemoryDisk restoreOnto(InMemoryDisk disk, String id) {
        LifetimeProcess.Backup backup = restored;
        if (backup != null) {
            KeyValueStore store = new KeyValueStore();
            store.restore(read(backup.store())).block();
            store.prepareNewCluster();
            RaftNode.builder(id, store)
                    .part(LifetimeProcess.PART, Coordination.state())
                    .clusterId("simulated")
                    .dataDir(Path.of("simulated", id))
                    .members(founders())
                    .ownLogStore(new InMemoryLogStore(disk))
                    .snapshotStore(new InMemorySnapshotStore(disk))
                    .found(
                            store.snapshot(),
                            usesMap ? Map.of(LifetimeProcess.PART, read(backup.coordination())) : Map.of())
                    .block();
        }
        return disk;
    }

    private static Flux<ByteBuffer> read(List<ByteBuffer> buffers) {
        return Flux.fromIterable(buffers).map(ByteBuffer::duplicate);
    }

    /** The other members lose their disks. This member must start first, and they join it. */
    void forceNewCluster(String id) {
        killAll();
        disks.keySet().retainAll(Set.of(id));
        InMemoryLogStore log = new InMemoryLogStore(Objects.requireNonNull(disks.get(id)));
        log.open(Path.of("simulated", id), "simulated", id).block();
        forcedAfter = log.view("default").lastIndex();
        log.close().block();
        restored = null;
        survivor = id;
    }

    private String describe() {
        return "the clock of " + ODD + " off by " + clockError + ", " + running.keySet() + " running, and "
                + running.values().stream()
                        .filter(LifetimeProcess::leads)
                        .map(leader ->
                                leader.node().id() + " (which knows the clocks of " + clocksKnownTo(leader) + ")")
                        .toList()
                + " leading";
    }

    private static List<String> clocksKnownTo(LifetimeProcess member) {
        return member.node().status().peers().stream()
                .filter(peer -> peer.contact() != null && peer.contact().clockSkew() != null)
                .map(peer -> peer.member().id())
                .toList();
    }
}
