package io.reactorraft;

import io.reactorraft.internal.context.NodeServices;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.directory.Advice;
import io.reactorraft.internal.node.LocalNode;
import io.reactorraft.internal.node.NodeFactory;
import io.reactorraft.internal.state.ElectionOnly;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.internal.threads.NodeThreads;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.spi.SnapshotStore;
import io.reactorraft.spi.Tracing;
import io.reactorraft.spi.Transport;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposables;
import reactor.core.scheduler.Scheduler;

/**
 * Creates a complete node on the given threads and clocks, for simulations that must be reproducible from a seed.
 * Applications use {@link RaftNode#builder} instead.
 */
public final class VirtualNode {

    private VirtualNode() {}

    /**
     * A node's identity, configuration, transport and stores.
     *
     * @param members the initial members, which do not include {@code self} if the node joins an existing group
     * @param joinVia the addresses through which the node joins
     */
    public record Place(
            Member self,
            List<Member> members,
            List<String> joinVia,
            RaftConfig config,
            Transport transport,
            LogStore log,
            SnapshotStore snapshots) {}

    /**
     * The schedulers, clocks and seed that determine a node's timing.
     *
     * @param loop runs the Raft core
     * @param apply runs the state machine
     * @param signals runs subscribers
     * @param nanoTime the monotonic clock
     * @param seed the seed for randomised election timeouts
     */
    public record Clockwork(
            Scheduler loop,
            Scheduler apply,
            Scheduler signals,
            InstantSource wallClock,
            LongSupplier nanoTime,
            long seed) {}

    /**
     * Additional settings, which most simulations leave at their defaults.
     *
     * @param dataDir a real directory, or null if the node has no files
     */
    record Special(
            Set<String> foundWithout,
            NodeSettings.@Nullable Force force,
            RaftMetrics metrics,
            Tracing tracing,
            int leaderPriority,
            @Nullable Path dataDir) {

        Special(
                Set<String> foundWithout,
                NodeSettings.@Nullable Force force,
                RaftMetrics metrics,
                Tracing tracing,
                int leaderPriority) {
            this(foundWithout, force, metrics, tracing, leaderPriority, null);
        }
    }

    /** Returns the state machine that {@link RaftNode#builder(String)} uses for a node that only elects a leader. */
    public static StateMachine<Void, Void> electionOnly() {
        return new ElectionOnly();
    }

    /** Creates a node without starting it. */
    public static <C, R> RaftNode<C, R> create(Place place, StateMachine<C, R> stateMachine, Clockwork clockwork) {
        return create(place, stateMachine, Map.of(), clockwork);
    }

    /** Creates an unstarted node with additional state machines (parts). */
    public static <C, R> RaftNode<C, R> create(
            Place place, StateMachine<C, R> stateMachine, Map<String, StateMachine<?, ?>> parts, Clockwork clockwork) {
        return create(place, stateMachine, parts, clockwork, 0);
    }

    /** Creates an unstarted node with parts and a {@link RaftNodeBuilder#leaderPriority}. */
    public static <C, R> RaftNode<C, R> create(
            Place place,
            StateMachine<C, R> stateMachine,
            Map<String, StateMachine<?, ?>> parts,
            Clockwork clockwork,
            int leaderPriority) {
        Special special = new Special(Set.of(), null, RaftMetrics.NONE, Tracing.NONE, leaderPriority);
        return create(place, special, new Machines<>(stateMachine, parts), clockwork);
    }

    /** Creates an unstarted node with {@link RaftNodeBuilder#forceNewCluster} for a log that ends at this index. */
    public static <C, R> RaftNode<C, R> createForced(
            Place place,
            StateMachine<C, R> stateMachine,
            Map<String, StateMachine<?, ?>> parts,
            Clockwork clockwork,
            long lastIndex) {
        Special special = new Special(Set.of(), force(place, lastIndex), RaftMetrics.NONE, Tracing.NONE, 0);
        return create(place, special, new Machines<>(stateMachine, parts), clockwork);
    }

    /**
     * Creates a node with a real data directory, which a {@link DiskStateMachine} needs for its store. Pass the same
     * directory to every node that uses this log, and delete it together with the log. If you abandon a node to
     * simulate a crash, close its store.
     *
     * @param forcedAfter the {@code lastIndex} as in {@link #createForced}, or 0 for a normal start
     */
    public static <C, R> RaftNode<C, R> createIn(
            Path dataDir,
            Place place,
            StateMachine<C, R> stateMachine,
            Map<String, StateMachine<?, ?>> parts,
            Clockwork clockwork,
            long forcedAfter) {
        NodeSettings.Force force = forcedAfter == 0 ? null : force(place, forcedAfter);
        Special special = new Special(Set.of(), force, RaftMetrics.NONE, Tracing.NONE, 0, dataDir);
        return create(place, special, new Machines<>(stateMachine, parts), clockwork);
    }

    private static NodeSettings.Force force(Place place, long lastIndex) {
        return new NodeSettings.Force(place.self().id(), lastIndex, report -> {});
    }

    static <C, R> RaftNode<C, R> create(Place place, Special special, Machines<C, R> machines, Clockwork clockwork) {
        Member self = place.self();
        Path dataDir = special.dataDir();
        if (dataDir == null && machines.own().state() instanceof DiskStateMachine) {
            throw new IllegalArgumentException(
                    "a DiskStateMachine needs a real directory for its store: make its node with"
                            + " VirtualNode.createIn(...), or with a SimulatedHost");
        }
        return new LocalNode<>(
                new NodeSettings(
                        "simulated",
                        "default",
                        self,
                        self.address(),
                        place.members(),
                        special.foundWithout(),
                        dataDir == null ? Path.of("simulated", self.id()) : dataDir,
                        place.config(),
                        place.joinVia(),
                        special.force(),
                        0,
                        special.leaderPriority(),
                        null),
                new NodeServices(
                        place.transport(),
                        true,
                        place.log(),
                        true,
                        place.snapshots(),
                        true,
                        special.metrics(),
                        special.tracing()),
                machines,
                new NodeThreads(
                        clockwork.loop(),
                        clockwork.apply(),
                        clockwork.signals(),
                        clockwork.signals(),
                        Disposables.never(),
                        clockwork.wallClock(),
                        clockwork.nanoTime(),
                        clockwork.seed()));
    }

    /** Moves the clocks of the builder's node ahead by the supplied duration. The node still runs on real threads. */
    public static <C, R> RaftNodeBuilder<C, R> advancedBy(RaftNodeBuilder<C, R> builder, Supplier<Duration> advance) {
        return builder.hostedBy(new AdvancedNodes(advance));
    }

    /** Does what {@link NodeFactory#create} does, with other clocks. */
    private record AdvancedNodes(Supplier<Duration> advance) implements NodeFactory.Maker {
        @Override
        public <C, R> RaftNode<C, R> create(
                NodeSettings settings,
                NodeServices services,
                StateMachine<C, R> stateMachine,
                Map<String, StateMachine<?, ?>> parts,
                @Nullable Scheduler signals) {
            Advice.load();
            Machines<C, R> machines = new Machines<>(stateMachine, parts);
            NodeThreads real = NodeThreads.real(settings.id(), signals, services.transport(), machines.needOneThread());
            return new LocalNode<>(settings, services, machines, real.advancedBy(advance));
        }
    }
}
