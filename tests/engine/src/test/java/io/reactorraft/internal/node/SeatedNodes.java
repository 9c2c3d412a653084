package io.reactorraft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Applied;
import io.reactorraft.Member;
import io.reactorraft.MemoryLog;
import io.reactorraft.MemoryNetwork;
import io.reactorraft.MemorySnapshots;
import io.reactorraft.RaftConfig;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster.Journal;
import io.reactorraft.internal.context.GroupLease;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.context.NodeServices;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.internal.threads.NodeThreads;
import io.reactorraft.proto.GroupOrigin;
import io.reactorraft.replicated.Roster;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.spi.Tracing;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposables;
import reactor.test.scheduler.VirtualTimeScheduler;

/** The members of one self-managing group, in virtual time and without a search: the first bootstraps alone, and the others join. */
final class SeatedNodes {
    private static final Duration STEP = Duration.ofMillis(20);

    final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    final MemoryNetwork network = new MemoryNetwork(time);
    private final Map<String, Instance> running = new LinkedHashMap<>();
    private int started;

    /** One process, and the peers that it has meters of. */
    static final class Instance implements RaftMetrics {
        final Set<String> measuredPeers = new TreeSet<>();
        final Member self;
        final Journal journal;
        final MemoryLog log;
        final NodeComponents<String, Long> parts;
        private boolean isDead;

        private Instance(SeatedNodes group, Member self, List<String> seeds) {
            VirtualTimeScheduler time = group.time;
            this.self = self;
            this.journal = new Journal(self.id());
            this.log = new MemoryLog(time, self.id());
            // The first id in the roster is read as the group's origin.
            log.dataId(GroupOrigin.newBuilder().setFounder(self.id()).build().toByteString());
            NodeSettings settings = new NodeSettings(
                    "simulated",
                    "default",
                    self,
                    self.address(),
                    seeds.isEmpty() ? List.of(self) : List.of(),
                    Set.of(),
                    Path.of("simulated", self.id()),
                    RaftConfig.defaults(),
                    seeds,
                    null,
                    5,
                    0,
                    null);
            NodeServices services = new NodeServices(
                    group.network.transport(self.id()),
                    true,
                    log.until(() -> isDead),
                    true,
                    new MemorySnapshots(log),
                    true,
                    this,
                    Tracing.NONE);
            NodeThreads threads = new NodeThreads(
                    time,
                    time,
                    time,
                    time,
                    Disposables.never(),
                    () -> Instant.ofEpochMilli(time.now(TimeUnit.MILLISECONDS)),
                    () -> time.now(TimeUnit.NANOSECONDS),
                    self.id().hashCode());
            this.parts = NodeComponents.of(
                    NodeContext.of(settings, services, threads, GroupLease.NONE, null),
                    new Machines<>(journal, Map.of()));
            NodeStop.connect(parts);
        }

        String id() {
            return self.id();
        }

        Roster roster() {
            return parts.directory().roster();
        }

        boolean leads() {
            return parts.leadership().latest().leading();
        }

        boolean votes() {
            return roster().voters().contains(id());
        }

        Told<Applied<Long>> propose(String command) {
            return Told.of(LocalPart.ofApplication(parts).propose(command));
        }

        @Override
        public void record(Metric metric, String groupId, @Nullable String peerId, long value) {
            if (peerId != null) {
                measuredPeers.add(peerId);
            }
        }

        @Override
        public void forget(String groupId, String peerId) {
            measuredPeers.remove(peerId);
        }
    }

    /** So many members, with the right voters. */
    SeatedNodes(int size) {
        network.askPeers();
        start();
        leader();
        for (int i = 1; i < size; i++) {
            start();
        }
        awaitCalm();
    }

    Instance start() {
        return start("host" + (started + 1) + ":7000", "");
    }

    Instance start(String address, String zone) {
        List<String> seeds = all().stream().map(each -> each.self.address()).toList();
        Instance instance =
                new Instance(this, new Member("n" + ++started, address, false, Map.of("zone", zone)), seeds);
        running.put(instance.id(), instance);
        Told.of(instance.parts.node().lifecycle().start());
        Told.of(instance.parts.node().lifecycle().closed().doFinally(ended -> running.remove(instance.id())));
        return instance;
    }

    Told<Void> stop(Instance instance) {
        return Told.of(instance.parts.lastWork().thenStop());
    }

    /** Nobody hears of the process any more. */
    void kill(Instance instance) {
        instance.isDead = true;
        network.kill(instance.id());
        forget(instance);
    }

    /** The process goes on, and counts as one that has ended. */
    void forget(Instance instance) {
        running.remove(instance.id());
    }

    /** All are shown a list that names the running instances alone. */
    void list() {
        Set<String> addresses = all().stream().map(each -> each.self.address()).collect(Collectors.toSet());
        all().forEach(each -> each.parts.members().listed(addresses));
    }

    /** Those that run, the oldest first. */
    List<Instance> all() {
        return List.copyOf(running.values());
    }

    Instance leader() {
        await(Duration.ofSeconds(10), () -> all().stream().anyMatch(Instance::leads));
        return all().stream().filter(Instance::leads).findFirst().orElseThrow();
    }

    /** Voters that do not lead. */
    List<Instance> followers() {
        return all().stream().filter(each -> each.votes() && !each.leads()).toList();
    }

    List<Instance> learners() {
        return all().stream().filter(each -> !each.votes()).toList();
    }

    Set<String> voters() {
        return leader().roster().voters();
    }

    Set<String> members() {
        return leader().roster().members().keySet();
    }

    /** Waits until the running instances are the members, and have the right number of voters. */
    void awaitCalm() {
        await(Duration.ofSeconds(10), () -> {
            int voters = running.size() >= 5 ? 5 : running.size() >= 3 ? 3 : 1;
            return all().stream()
                    .map(Instance::roster)
                    .allMatch(roster -> roster.members().keySet().equals(running.keySet())
                            && !roster.isJoint()
                            && roster.voters().size() == voters);
        });
    }

    void await(Duration limit, BooleanSupplier reached) {
        for (Duration left = limit; !reached.getAsBoolean(); left = left.minus(STEP)) {
            assertThat(left).as("time left of %s, with %s", limit, this).isPositive();
            time.advanceTimeBy(STEP);
        }
    }

    void pass(Duration duration) {
        time.advanceTimeBy(duration);
    }

    @Override
    public String toString() {
        return running.values().stream()
                .map(each -> each.id() + " "
                        + Objects.toString(each.roster().confState()).replace('\n', ' '))
                .collect(Collectors.joining("; "));
    }
}
