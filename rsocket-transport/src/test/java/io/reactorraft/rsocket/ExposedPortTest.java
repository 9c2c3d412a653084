package io.reactorraft.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftNode;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.rsocket.fixtures.TestCertificates;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.testkit.TransportNode;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import io.reactorraft.testkit.internal.memory.InMemoryLogStore;
import io.reactorraft.testkit.internal.memory.InMemorySnapshotStore;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.test.StepVerifier;

/** A port that the network can reach needs TLS, or the application's consent. */
class ExposedPortTest {

    @TempDir
    private Path directory;

    private final int port = FreePorts.one();

    private RaftNodeBuilder<Void, Void> exposed() {
        return RaftNode.builder("n1")
                .members("n1=127.0.0.1:" + port)
                .listen("0.0.0.0:" + port)
                .dataDir(directory.resolve("data"))
                .logStore(new InMemoryLogStore())
                .snapshotStore(new InMemorySnapshotStore());
    }

    private static void assertInsecure(Throwable error) {
        assertThat(error)
                .hasMessageContaining("insecure()")
                .isInstanceOfSatisfying(
                        StartRefusedException.class,
                        refused -> assertThat(refused.kind()).isEqualTo(StartRefusedException.Kind.INSECURE));
    }

    private static void assertLeads(RaftNode<Void, Void> node) {
        StepVerifier.create(node.start().then(node.ready()).then(node.stop()))
                .expectComplete()
                .verify(Cluster.SOON);
    }

    @Test
    void aNodeWithoutTlsDoesNotStart() {
        StepVerifier.create(exposed().build().start())
                .expectErrorSatisfies(stopped -> assertThat(stopped).cause().satisfies(ExposedPortTest::assertInsecure))
                .verify(Cluster.SOON);
    }

    @Test
    void aTransportThatWasNotProbedRefusesToo() {
        RSocketTransport transport = new RSocketTransport();
        StepVerifier.create(transport.start(TransportNode.identity("n1", "127.0.0.1:" + port), "0.0.0.0:" + port))
                .expectErrorSatisfies(ExposedPortTest::assertInsecure)
                .verify(Cluster.SOON);
        transport.close().block(Cluster.SOON);
    }

    @Test
    void consentLetsItStart() {
        assertLeads(exposed().insecure().build());
    }

    @Test
    void tlsLetsItStart() {
        TlsFiles files = new TestCertificates(directory, "ours").issue("n1", "n1");
        RSocketTransport transport = new RSocketTransport(Cluster.PATIENT.withTls(files));
        assertLeads(exposed().transport(transport).build());
        transport.close().block(Cluster.SOON);
    }

    @Test
    void membersMayShareOneCertificateOfAnyName() {
        TlsFiles files = new TestCertificates(directory, "ours").issue("all", "members");
        try (Cluster cluster = new Cluster(Cluster.PATIENT.withTls(files))) {
            TransportNode first = cluster.start("a");
            TransportNode second = cluster.start("b");
            Cluster.introduce(first, second);
            var before = Cluster.connection(first, "b");

            Cluster.cutOff(second); // the next connection resumes the TLS session
            before.onClose().onErrorComplete().block(Cluster.SOON);

            first.awaitWayTo(second);
            assertThat(Cluster.connection(first, "b")).isNotSameAs(before);
        }
    }
}
