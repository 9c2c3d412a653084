package io.reactorraft;

import io.reactorraft.harness.Campaigns;
import io.reactorraft.internal.context.NodeServices;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.node.LocalNode;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.internal.threads.NodeThreads;
import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.spi.Tracing;
import io.reactorraft.testkit.internal.fixtures.ManyGroups;
import io.reactorraft.testkit.internal.memory.InMemoryDisk;
import io.reactorraft.testkit.internal.memory.InMemoryLogStore;
import io.reactorraft.testkit.internal.memory.InMemoryNetwork;
import io.reactorraft.testkit.internal.memory.InMemorySnapshotStore;
import io.reactorraft.testkit.internal.memory.InMemoryTransport;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.Disposables;
import reactor.test.scheduler.VirtualTimeScheduler;

/** Groups that share a process, on virtual time: nothing that happens to one of them costs another one a term. */
class ManyGroupsTest {

    @Test
    @Tag("slow")
    void twelveGroupsDoNotDisturbEachOther() {
        new Simulated(1, 12).run();
    }

    @Tag("campaign")
    @ParameterizedTest
    @MethodSource("seeds")
    void fiftyGroupsDoNotDisturbEachOther(long seed) {
        new Simulated(seed, 50).run();
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Campaigns.share(5, 1));
    }

    private static final class Simulated extends ManyGroups {
        private static final List<String> PROCESSES = List.of("n1", "n2", "n3", "n4", "n5");

        private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
        private final InMemoryNetwork network;
        private final InMemoryDisk disk = new InMemoryDisk(); // with a directory, and so an id, for each process
        private final Map<String, Place> places = new HashMap<>();
        private final long seed;
        private long starts;

        /** What all groups of a process share. */
        private record Place(InMemoryTransport transport, InMemoryLogStore log, InMemorySnapshotStore snapshots) {}

        Simulated(long seed, int count) {
            super(seed, count, PROCESSES);
            this.seed = seed;
            network = new InMemoryNetwork(time, seed);
            PROCESSES.forEach(this::begin);
        }

        private void begin(String process) {
            places.put(
                    process,
                    new Place(network.transport(), new InMemoryLogStore(disk), new InMemorySnapshotStore(disk)));
        }

        @Override
        protected RaftNode<String, Long> node(Start start, StateMachine<String, Long> machine) {
            Place place = Objects.requireNonNull(places.get(start.process()));
            Long forcedAt = start.forcedAt();
            Member self = Member.voter(start.process(), address(start.process()));
            return new LocalNode<>(
                    new NodeSettings(
                            "simulated",
                            start.groupId(),
                            self,
                            self.address(),
                            start.members(),
                            Set.of(),
                            Path.of("simulated", self.id()),
                            RaftConfig.defaults(),
                            start.seeds(),
                            forcedAt == null ? null : new NodeSettings.Force(self.id(), forcedAt, report -> {})),
                    new NodeServices(
                            place.transport(),
                            false,
                            place.log(),
                            false,
                            place.snapshots(),
                            false,
                            RaftMetrics.NONE,
                            Tracing.NONE),
                    Machines.of(machine),
                    new NodeThreads(
                            time,
                            time,
                            time,
                            time,
                            Disposables.never(),
                            () -> Instant.ofEpochMilli(time.now(TimeUnit.MILLISECONDS)),
                            () -> time.now(TimeUnit.NANOSECONDS),
                            seed * 1_000_003 + starts++));
        }

        @Override
        protected String address(String process) {
            return "memory:" + process.substring(1);
        }

        @Override
        protected void await(String what, BooleanSupplier condition) {
            for (int i = 0; i < 6_000; i++) {
                if (condition.getAsBoolean()) {
                    return;
                }
                time.advanceTimeBy(Duration.ofMillis(10));
            }
            throw new AssertionError("seed " + seed + ": not within a minute: " + what);
        }

        @Override
        protected void restart(String process) {
            Place before = Objects.requireNonNull(places.get(process));
            before.transport().close().block();
            before.snapshots().close().block();
            before.log().close().block();
            begin(process);
        }

        @Override
        protected boolean keepsTerms() {
            return true;
        }
    }
}
