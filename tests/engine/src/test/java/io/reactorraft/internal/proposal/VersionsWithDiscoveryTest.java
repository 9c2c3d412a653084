package io.reactorraft.internal.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Discovery;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftStatus;
import io.reactorraft.RaftStatus.Rules;
import io.reactorraft.Told;
import io.reactorraft.internal.discovery.InstanceServices;
import io.reactorraft.internal.discovery.InstanceSettings;
import io.reactorraft.internal.discovery.Workspace;
import io.reactorraft.internal.discovery.node.SelfManagedNode;
import io.reactorraft.internal.proposal.Seats.Versioned;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.internal.threads.NodeThreads;
import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.spi.Tracing;
import io.reactorraft.testkit.internal.memory.InMemoryGroupStore;
import io.reactorraft.testkit.internal.memory.InMemoryLogStore;
import io.reactorraft.testkit.internal.memory.InMemoryNetwork;
import io.reactorraft.testkit.internal.memory.InMemorySnapshotStore;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.test.scheduler.VirtualTimeScheduler;

/** Releases of an application whose instances meet in a store, and whose groups begin again and again. */
class VersionsWithDiscoveryTest {
    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final InMemoryNetwork network = new InMemoryNetwork(time, 1);
    private final InMemoryGroupStore store = new InMemoryGroupStore();
    private final List<RaftNode<String, Long>> started = new ArrayList<>();

    @BeforeEach
    void setClock() {
        time.advanceTimeTo(Instant.parse("2026-01-01T00:00:00Z"));
    }

    private RaftNode<String, Long> start(Seats machine) {
        RaftNode<String, Long> node = new SelfManagedNode<>(
                new InstanceSettings(
                        "test",
                        "default",
                        Discovery.inStore(store),
                        "10.0.0." + (started.size() + 1) + ":7001",
                        null,
                        Map.of(),
                        RaftConfig.defaults(),
                        Duration.ofSeconds(10),
                        3,
                        false,
                        0,
                        InstanceSettings.Durability.DEFAULT),
                new InstanceServices(
                        id -> network.transport(),
                        id -> new InMemoryLogStore(),
                        id -> new InMemorySnapshotStore(),
                        Workspace.NONE,
                        RaftMetrics.NONE,
                        Tracing.NONE),
                new Machines<>(machine, Map.of("hall", new Versioned(machine.release))),
                new NodeThreads(
                        time,
                        time,
                        time,
                        time,
                        Disposables.never(),
                        () -> Instant.ofEpochMilli(time.now(TimeUnit.MILLISECONDS)),
                        () -> time.now(TimeUnit.NANOSECONDS),
                        started.size()));
        started.add(node);
        assertThat(await(node.start().then(node.ready())).failed()).isFalse();
        time.advanceTimeBy(Duration.ofSeconds(5));
        return node;
    }

    private <T> Told<T> await(Mono<T> request) {
        Told<T> told = Told.of(request);
        for (int steps = 0; steps < 2_400 && !told.done(); steps++) {
            time.advanceTimeBy(Duration.ofMillis(50));
        }
        assertThat(told.done()).isTrue();
        return told;
    }

    @Test
    void anEmptyGroupBeginsWithTheWantedVersionAndTheOldReleaseJoinsIt() {
        RaftNode<String, Long> first = start(new Versioned(2));
        await(first.propose("buy")).value();
        assertThat(first.status().rules()).isEqualTo(new Rules(1, 2, List.of()));
        assertThat(first.status().parts()).containsExactly(new RaftStatus.Part("hall", 1, List.of()));
        Seats old = new Seats(1);
        String oldId = start(old).id();
        assertThat(await(first.propose("refund")).error()).hasMessageContaining(oldId);
        assertThat(old.commands).containsExactly("buy");
    }

    @Test
    void theOldReleaseLoadsWhatTheNewOneHasSaved() {
        RaftNode<String, Long> node = start(new Seats(1));
        await(node.propose("buy seat=1")).value();
        await(node.stop());
        node = start(new Versioned(2));
        await(node.propose("buy seat=2")).value();
        await(node.stop());
        Seats old = new Seats(1);
        node = start(old);
        await(node.propose("buy seat=3")).value();
        assertThat(old.commands).containsExactly("buy seat=1", "buy seat=2", "buy seat=3");
    }

    @Test
    void theNextGroupKeepsTheVersionThatACommandHasRaised() {
        RaftNode<String, Long> node = start(new Versioned(3));
        await(node.propose("refund")).value();
        await(node.stop());
        node = start(new Versioned(3));
        assertThat(node.status().rules()).isEqualTo(new Rules(2, 3, List.of()));
    }

    /** Learners of such a group have no connections to each other, and so no handshakes. */
    @Test
    void aLearnerHasAnotherLearnerReadItsCommands() {
        List.of(1, 2, 3).forEach(voter -> start(new Seats(2)));
        RaftNode<String, Long> old = start(new Seats(1));
        RaftNode<String, Long> learner = start(new Seats(2));
        assertThat(learner.membership().members())
                .filteredOn(member -> member.learner())
                .extracting(member -> member.id())
                .containsExactlyInAnyOrder(old.id(), learner.id());
        assertThat(await(learner.propose("refund")).error()).hasMessageContaining("the member " + old.id());
        await(learner.propose("buy")).value();
    }
}
