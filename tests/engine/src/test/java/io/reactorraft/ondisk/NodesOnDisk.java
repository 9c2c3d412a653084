package io.reactorraft.ondisk;

import io.reactorraft.ClusterSteps;
import io.reactorraft.Codec;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.RaftStatus.CatchUp;
import io.reactorraft.Role;
import io.reactorraft.StateMachine;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.proto.Standing;
import io.reactorraft.proto.StateMachineKind;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A {@link VirtualCluster} whose nodes have a {@link JournalOnDisk}, each in a real directory. */
final class NodesOnDisk {
    /** A snapshot is due after some twenty commands. */
    static final RaftConfig SHORT_LOG =
            RaftConfig.defaults().withSnapshotLogBytes(1_000).withKeepEntries(0);

    static final Standing STANDING = Standing.newBuilder()
            .setRole(Role.FOLLOWER.name())
            .setStateMachine(StateMachineKind.STATE_MACHINE_PRESENT)
            .build();

    final VirtualCluster cluster;
    final List<String> ids;
    final Map<String, Long> freeBytes = new HashMap<>();
    private final Path root;
    private final Map<String, JournalOnDisk> stores = new HashMap<>();

    NodesOnDisk(Path root, int size, RaftConfig config) {
        this.root = root;
        this.cluster = new VirtualCluster(73, size).config(config);
        this.ids = IntStream.rangeClosed(1, size).mapToObj(i -> "n" + i).toList();
        ids.forEach(id -> cluster.dataDirs.put(id, root.resolve(id)));
    }

    /** Each node has a disk of this size, on which nothing but its store lies. */
    NodesOnDisk onDisks(long totalBytes, long storeBytes) {
        for (String id : ids) {
            freeBytes.put(id, totalBytes - storeBytes);
            cluster.snapshots(id).liesOnDisk(totalBytes, () -> freeBytes.getOrDefault(id, 0L));
            cluster.snapshots(id).measuresStoreAs(storeBytes);
        }
        return this;
    }

    NodesOnDisk started() {
        ids.forEach(this::start);
        cluster.leader();
        pass(1);
        return this;
    }

    Told<Void> start(String id) {
        return start(id, Map.of());
    }

    Told<Void> start(String id, Map<String, StateMachine<?, ?>> parts) {
        JournalOnDisk store = new JournalOnDisk(id);
        stores.put(id, store);
        RaftNode<String, Long> node = cluster.create(id, new Machines<>(store, parts));
        cluster.nodes.put(id, node);
        return Told.of(node.start()).after(cluster);
    }

    /** Gives the node the directory of a group that begins with this command in its journal. */
    void found(String id, String command) {
        found(id, Flux.just(Codec.utf8().encode(command)), Map.of());
    }

    /** Gives the node the directory of a group that begins with these snapshots of its journal and of its parts. */
    void found(String id, Flux<ByteBuffer> journal, Map<String, Flux<ByteBuffer>> parts) {
        RaftNodeBuilder<String, Long> builder = RaftNode.builder(id, new JournalOnDisk(id));
        parts.keySet().forEach(name -> builder.part(name, new VirtualCluster.Journal(id)));
        Mono<Void> written = builder.members(ids.stream().map(cluster::member).toList())
                .dataDir(root.resolve(id))
                .logStore(cluster.log(id))
                .snapshotStore(cluster.snapshots(id))
                .found(journal, parts);
        Told.of(written.thenReturn(true)).after(cluster).value();
    }

    void kill(String id) {
        store(id).isKilled = true;
        cluster.kill(id);
    }

    void stop(String id) {
        ClusterSteps.stop(cluster, id);
    }

    /** Writes "w" with each of these numbers at the leader. */
    List<String> write(int from, int to) {
        return ClusterSteps.write(cluster, cluster.leader(), from, to);
    }

    void pass(int seconds) {
        cluster.pass(Duration.ofSeconds(seconds));
    }

    JournalOnDisk store(String id) {
        return Objects.requireNonNull(stores.get(id));
    }

    /** How often the node's present store has got this call. */
    long calls(String id, String call) {
        return store(id).calls.stream().filter(call::equals).count();
    }

    List<CatchUp> catchUps(String id) {
        return cluster.node(id).status().catchUps();
    }

    Path folder(String id) {
        return root.resolve(id).resolve("stores/default");
    }

    SnapshotMetadata mark(String id) {
        return cluster.log(id).snapshotMark("default");
    }

    boolean hasThinMark(String id) {
        return mark(id).getThinFormat() > 0;
    }
}
