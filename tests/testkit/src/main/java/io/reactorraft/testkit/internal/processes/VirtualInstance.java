package io.reactorraft.testkit.internal.processes;

import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.Discovery;
import io.reactorraft.DiskStateMachine;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.StateMachine;
import io.reactorraft.internal.discovery.InstanceServices;
import io.reactorraft.internal.discovery.InstanceSettings;
import io.reactorraft.internal.discovery.Workspace;
import io.reactorraft.internal.discovery.node.SelfManagedNode;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.internal.threads.NodeThreads;
import io.reactorraft.proto.GroupOrigin;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.spi.Tracing;
import io.reactorraft.testkit.internal.memory.InMemorySnapshotStore;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Supplier;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Creates a complete node with discovery in a {@link SimulatedProcess}. Applications use
 * {@link RaftNode#builder(Discovery)} instead.
 */
public final class VirtualInstance {
    private static final String GROUP = "default";

    private VirtualInstance() {}

    /** The settings that an application would pass to {@link RaftNodeBuilder}. */
    public record Settings(
            Discovery discovery,
            Map<String, String> tags,
            RaftConfig config,
            Duration settle,
            int maxVoters,
            RaftMetrics metrics) {}

    /** Creates a node without starting it. {@code logs} supplies a new log each time the node joins a group. */
    public static <C, R> RaftNode<C, R> create(
            SimulatedProcess process,
            Settings settings,
            StateMachine<C, R> stateMachine,
            Map<String, StateMachine<?, ?>> parts,
            Supplier<? extends LogStore> logs) {
        if (stateMachine instanceof DiskStateMachine) {
            throw new IllegalArgumentException(
                    "a node with a Discovery cannot have a DiskStateMachine: it keeps no data directory");
        }
        return new SelfManagedNode<>(
                new InstanceSettings(
                        "simulated",
                        GROUP,
                        settings.discovery(),
                        process.address(),
                        null,
                        settings.tags(),
                        settings.config(),
                        settings.settle(),
                        settings.maxVoters(),
                        false,
                        0,
                        new InstanceSettings.Durability(true, null)),
                new InstanceServices(
                        id -> process.newTransport(),
                        id -> logs.get(),
                        id -> new InMemorySnapshotStore(),
                        new NoFiles(),
                        settings.metrics(),
                        Tracing.NONE),
                new Machines<>(stateMachine, parts),
                new NodeThreads(
                        process.newThread(),
                        process.newThread(),
                        process.newThread(),
                        process.newThread(),
                        Disposables.never(),
                        process.wallClock(),
                        process::nanoTime,
                        process.nextSeed()));
    }

    /** Returns the group id from this open log's snapshot. The API reports it only after the node has caught up. */
    public static String groupOf(LogStore log) {
        try {
            return GroupOrigin.parseFrom(log.snapshotMark(GROUP).getGroup().getDataIds(0))
                    .getFounder();
        } catch (InvalidProtocolBufferException other) {
            throw new IllegalStateException("the snapshot does not begin with the origin of its group", other);
        }
    }

    /** The index at which this open log begins. */
    public static long firstIndexOf(LogStore log) {
        return log.view(GROUP).firstIndex();
    }

    /** A workspace without files. To save a state, it consumes the buffers and returns a path, but writes nothing. */
    private static final class NoFiles implements Workspace {
        @Override
        public Mono<Path> create(String id) {
            return Mono.just(Path.of("simulated", id));
        }

        @Override
        public Mono<Void> remove(String id) {
            return Mono.empty();
        }

        @Override
        public Mono<String> save(String id, SortedMap<String, Flux<ByteBuffer>> states) {
            return Flux.concat(states.values()).then(Mono.just(id + ".state"));
        }
    }
}
