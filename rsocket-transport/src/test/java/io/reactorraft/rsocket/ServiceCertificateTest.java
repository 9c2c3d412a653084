package io.reactorraft.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Discovery;
import io.reactorraft.GroupBegan;
import io.reactorraft.RaftNode;
import io.reactorraft.SelfManagedGroup;
import io.reactorraft.rsocket.fixtures.TestCertificates;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import io.reactorraft.testkit.internal.memory.InMemoryLogStore;
import io.reactorraft.testkit.internal.memory.InMemorySnapshotStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

@Tag("slow")
class ServiceCertificateTest {

    private static final String SERVICE = "orders-raft.shop.svc.cluster.local";

    @TempDir
    private Path directory;

    private final List<RaftNode<Void, Void>> nodes = new ArrayList<>();
    private final Set<String> listed = ConcurrentHashMap.newKeySet();

    @AfterEach
    void stopAll() {
        Flux.fromIterable(nodes).flatMap(RaftNode::stop).blockLast(Cluster.SOON);
    }

    private RaftNode<Void, Void> start(TlsFiles files) {
        return start(Cluster.PATIENT.withTls(files));
    }

    private RaftNode<Void, Void> start(RSocketTransportConfig config) {
        String address = "127.0.0.1:" + FreePorts.one();
        listed.add(address);
        Discovery service = new Discovery() {
            @Override
            public Mono<Set<String>> addresses() {
                return Mono.fromSupplier(() -> Set.copyOf(listed));
            }

            @Override
            public List<String> serviceNames() {
                return List.of(SERVICE);
            }
        };
        RaftNode<Void, Void> node = RaftNode.builder(service)
                .address(address)
                .stateMayBeLost()
                .settle(Duration.ofSeconds(1))
                .dataDir(directory)
                .transports(() -> new RSocketTransport(config))
                .logStores(InMemoryLogStore::new)
                .snapshotStores(InMemorySnapshotStore::new)
                .build();
        nodes.add(node);
        node.start().block(Cluster.SOON);
        return node;
    }

    @Test
    void twoRolloutsSwitchTlsOnAndTwoSwitchItOff() {
        RSocketTransportConfig secured =
                Cluster.PATIENT.withTls(new TestCertificates(directory, "ours").issue("ours", SERVICE));
        RSocketTransportConfig both = secured.withPlainTextPeers(true);
        RaftNode<Void, Void> old = start(Cluster.PATIENT);
        old.ready().block(Cluster.SOON);
        String founder = old.id();

        for (RSocketTransportConfig config : List.of(both, secured, both, Cluster.PATIENT)) {
            RaftNode<Void, Void> next = start(config);
            assertThat(next.selfManaged()
                            .orElseThrow()
                            .groups()
                            .map(GroupBegan::founderId)
                            .blockFirst(Cluster.SOON))
                    .isEqualTo(founder);
            old.prepareToStop().then(old.stop()).block(Cluster.SOON);
            listed.remove(old.selfManaged().orElseThrow().status().address());
            old = next;
        }
    }

    @Test
    void instancesOfOneServiceFormAGroupAndThoseOfAnotherServiceStayOut() {
        TestCertificates authority = new TestCertificates(directory, "ours");
        TlsFiles ours = authority.issue("ours", SERVICE);
        RaftNode<Void, Void> founder = start(ours);
        founder.ready().block(Cluster.SOON);

        RaftNode<Void, Void> other = start(authority.issue("other", "billing-raft.shop.svc.cluster.local"));
        start(ours).ready().block(Cluster.SOON);

        SelfManagedGroup outside = other.selfManaged().orElseThrow();
        Flux.interval(Duration.ofMillis(20))
                .onBackpressureDrop()
                .filter(tick -> outside.status().waitsFor().stream()
                        .anyMatch(wait -> wait.reason().contains("handshake with it is refused")))
                .blockFirst(Cluster.SOON);
        assertThat(outside.status().readyToServe()).isFalse();
        assertThat(founder.membership().members()).hasSize(2);
    }
}
