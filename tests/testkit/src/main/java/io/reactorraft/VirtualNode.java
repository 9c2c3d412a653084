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
 * Makes a node, with its whole runtime, on threads and clocks that are given: for simulations, in which the same seed
 * must give the same run. Programs use {@link RaftNode#builder}.
 */
public final class VirtualNode {

    private VirtualNode() {}

    /**
     * What a node works with, beside its state machine.
     *
     * @param members those that start the group; {@code self} is none of them where it joins
     * @param joinVia where to ask to be let in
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
     * What decides when something happens.
     *
     * @param loop runs the core
     * @param apply runs the state machine
     * @param signals runs subscribers
     * @param nanoTime the monotonic clock
     * @param seed of randomised election timeouts
     */
    public record Clockwork(
            Scheduler loop,
            Scheduler apply,
            Scheduler signals,
            InstantSource wallClock,
            LongSupplier nanoTime,
            long seed) {}

    /**
     * What simulations leave as it is, and tests of this package do not.
     *
     * @param dataDir a real directory; null: the node has no files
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

    /** The state machine of a node that only takes part in elections, as {@link RaftNode#builder(String)} has it. */
    public static StateMachine<Void, Void> electionOnly() {
        return new ElectionOnly();
    }

    /** The node, not yet started. */
    public static <C, R> RaftNode<C, R> create(Place place, StateMachine<C, R> stateMachine, Clockwork clockwork) {
        return create(place, stateMachine, Map.of(), clockwork);
    }

    /** The same, with parts beside the application's state. */
    public static <C, R> RaftNode<C, R> create(
            Place place, StateMachine<C, R> stateMachine, Map<String, StateMachine<?, ?>> parts, Clockwork clockwork) {
        return create(place, stateMachine, parts, clockwork, 0);
    }

    /** The same, with a {@link RaftNodeBuilder#leaderPriority}. */
    public static <C, R> RaftNode<C, R> create(
            Place place,
            StateMachine<C, R> stateMachine,
            Map<String, StateMachine<?, ?>> parts,
            Clockwork clockwork,
            int leaderPriority) {
        Special special = new Special(Set.of(), null, RaftMetrics.NONE, Tracing.NONE, leaderPriority);
        return create(place, special, new Machines<>(stateMachine, parts), clockwork);
    }

    /** The same, with {@link RaftNodeBuilder#forceNewCluster} for a log that ends at {@code lastIndex}. */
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
     * A node with a real data directory, which a {@link DiskStateMachine} needs for its store. The directory belongs to the node's log: give
     * it to each node on that log, and delete it with the log. If you abandon a node to simulate a crash, close its store.
     *
     * @param forcedAfter as {@code lastIndex} of {@link #createForced}; 0: no cluster is forced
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
                        special.leaderPriority()),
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

    /** The same builder, whose node runs on real threads, and for which so much more time has passed than for the machine. */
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
