package io.reactorraft.rsocket;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import io.reactorraft.Discovery;
import io.reactorraft.RaftNode;
import io.reactorraft.spi.GroupStore;
import io.reactorraft.spi.MemberCertificates;
import io.reactorraft.spi.Transport;
import io.reactorraft.testkit.TransportNode;
import io.reactorraft.testkit.internal.memory.InMemoryGroupStore;
import io.reactorraft.testkit.internal.memory.InMemoryLogStore;
import io.reactorraft.testkit.internal.memory.InMemorySnapshotStore;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Members that meet in a store let in only those whose certificates that store lists. */
class StoredTlsTest {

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

    private TransportNode start(
            String id, RSocketTransportConfig config, Function<ByteString, Mono<Boolean>> isTrusted) {
        RSocketTransport transport = new RSocketTransport(config);
        transports.add(transport);
        MemberCertificates tls = requireNonNull(transport.memberCertificates());
        tls.use(requireNonNull(tls.create().block(Cluster.SOON)), isTrusted);
        return start(id, transport);
    }

    private TransportNode trustsAll(String id) {
        return start(id, Cluster.PATIENT, _ -> Mono.just(true));
    }

    @Test
    @Tag("slow")
    void instancesThatStartTogetherTrustEachOtherAndKeepStrangersOut() {
        Flux.just(instance(), instance())
                .flatMap(node -> node.start().then(node.ready()))
                .blockLast(Cluster.SOON);
        assertThat(nodes.getLast().membership().members()).hasSize(2);
        String address = nodes.getFirst().selfManaged().orElseThrow().status().address();

        for (TransportNode stranger : List.of(start("plain", transport()), trustsAll("other"))) {
            assertThatThrownBy(() -> stranger.request(requireNonNull(address), "let me in"))
                    .isInstanceOfSatisfying(
                            Transport.NotSentException.class,
                            unsent -> assertThat(unsent.refusal())
                                    .as("an answer to the handshake")
                                    .isNull());
        }
        assertThat(store.names("Orders (shop)/default").collectList().block(Cluster.SOON))
                .contains("certificates")
                .doesNotContain("certificate");
    }

    @ParameterizedTest
    @Tag("slow")
    @CsvSource({"true, false", "false, false", "false, true"})
    void eitherSideRefusesACertificateThatIsNotListed(boolean callerDoubts, boolean acceptsPlainText) {
        TransportNode doubts =
                start("doubts", Cluster.PATIENT.withPlainTextPeers(acceptsPlainText), _ -> Mono.just(false));
        TransportNode other = trustsAll("other");

        assertThatThrownBy(() ->
                        (callerDoubts ? doubts : other).request((callerDoubts ? other : doubts).address(), "let me in"))
                .isInstanceOf(Transport.NotSentException.class)
                .hasMessageContaining(callerDoubts ? "does not list its certificate" : "closed the connection");
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(booleans = {true, false})
    void aConnectionWaitsForTheLookupOfACertificate(boolean acceptsPlainText) {
        Function<ByteString, Mono<Boolean>> late = _ -> Mono.just(true).delayElement(Duration.ofMillis(50));
        TransportNode one = start("one", Cluster.PATIENT.withPlainTextPeers(acceptsPlainText), late);
        TransportNode other = start("other", Cluster.PATIENT, late);

        assertThatThrownBy(() -> other.request(one.address(), "hello"))
                .hasMessageContaining("this receiver answers nothing");
    }

    @Test
    void aPeerCannotFillTheMemoryWhileItsCertificateIsLookedUp() throws GeneralSecurityException {
        EmbeddedChannel channel = new EmbeddedChannel(
                new TrustGate(new SslHandler(SSLContext.getDefault().createSSLEngine()), _ -> Mono.never()));
        ByteBuf held = Unpooled.buffer().writeZero(TrustGate.MAX_HELD_BYTES);

        assertThat(channel.writeInbound(held)).as("passed on").isFalse();
        assertThatThrownBy(() -> channel.writeInbound(Unpooled.buffer().writeZero(1)))
                .hasMessageContaining("before its certificate is accepted");
        channel.runPendingTasks();

        assertThat(channel.isOpen()).isFalse();
        assertThat(held.refCnt()).isZero();
    }

    @Test
    void aGroupInAStoreNeedsAName() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RaftNode.builder(Discovery.inStore(store)).build())
                .withMessageContaining("clusterId(\"default\")");
    }
}
