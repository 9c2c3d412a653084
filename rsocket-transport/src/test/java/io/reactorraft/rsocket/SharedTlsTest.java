package io.reactorraft.rsocket;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.reactorraft.Discovery;
import io.reactorraft.RaftNode;
import io.reactorraft.spi.GroupStore;
import io.reactorraft.spi.Transport;
import io.reactorraft.testkit.TransportNode;
import io.reactorraft.testkit.internal.memory.InMemoryGroupStore;
import io.reactorraft.testkit.internal.memory.InMemoryLogStore;
import io.reactorraft.testkit.internal.memory.InMemorySnapshotStore;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;

/** Members that meet in a store let in only who has the certificate from that store. */
class SharedTlsTest {

    @TempDir
    private Path directory;

    private final GroupStore store = new InMemoryGroupStore();
    private final List<RaftNode<Void, Void>> nodes = new ArrayList<>();
    private final List<RSocketTransport> transports = new CopyOnWriteArrayList<>();

    @AfterEach
    void stopAll() {
        Flux.fromIterable(nodes).flatMap(RaftNode::stop).blockLast(Cluster.SOON);
        Flux.fromIterable(transports).flatMap(Transport::close).blockLast(Cluster.SOON);
    }

    private RSocketTransport transport() {
        RSocketTransport transport = new RSocketTransport(Cluster.PATIENT);
        transports.add(transport);
        return transport;
    }

    private RaftNode<Void, Void> instance() {
        RaftNode<Void, Void> node = RaftNode.builder(Discovery.inStore(store))
                .clusterId("Orders (shop)")
                .listen("127.0.0.1:0")
                .dataDir(directory)
                .transports(this::transport)
                .logStores(InMemoryLogStore::new)
                .snapshotStores(InMemorySnapshotStore::new)
                .build();
        nodes.add(node);
        return node;
    }

    private static TransportNode start(String id, Transport transport) {
        String address = RSocketTransportTest.freeAddress();
        return TransportNode.start(transport, TransportNode.identity(id, address), address);
    }

    private TransportNode start(String id, ByteString certificate) {
        RSocketTransport transport = transport();
        requireNonNull(transport.sharedCertificate()).use(certificate);
        return start(id, transport);
    }

    private static ByteString certificate() {
        return requireNonNull(new SharedTls().create().block(Cluster.SOON));
    }

    @Test
    @Tag("slow")
    void instancesThatStartTogetherAgreeOnACertificateAndKeepStrangersOut() {
        Flux.just(instance(), instance())
                .flatMap(node -> node.start().then(node.ready()))
                .blockLast(Cluster.SOON);
        assertThat(nodes.getLast().membership().members()).hasSize(2);
        String address = nodes.getFirst().selfManaged().orElseThrow().status().address();

        for (TransportNode stranger : List.of(start("plain", transport()), start("other", certificate()))) {
            assertThatThrownBy(() -> stranger.request(requireNonNull(address), "let me in"))
                    .isInstanceOfSatisfying(
                            Transport.NotSentException.class,
                            unsent -> assertThat(unsent.refusal())
                                    .as("an answer to the handshake")
                                    .isNull());
        }
    }

    @Test
    void aGroupInAStoreNeedsAName() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RaftNode.builder(Discovery.inStore(store)).build())
                .withMessageContaining("clusterId(\"default\")");
    }
}
