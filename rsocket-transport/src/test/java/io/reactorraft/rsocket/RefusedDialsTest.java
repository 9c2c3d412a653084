package io.reactorraft.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.netty.channel.ChannelOption;
import io.reactorraft.proto.Member;
import io.reactorraft.rsocket.fixtures.TestCertificates;
import io.reactorraft.spi.DialRefusedException;
import io.reactorraft.spi.DialRefusedException.Kind;
import io.reactorraft.spi.Transport;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.netty.Connection;
import reactor.netty.DisposableServer;
import reactor.netty.tcp.TcpServer;
import reactor.test.StepVerifier;

/** A failed request tells whether nobody is at the address, or somebody, or whether that is unknown. */
class RefusedDialsTest {

    private static final RSocketTransportConfig PLAIN = Cluster.PATIENT;

    @TempDir
    private Path directory;

    private final List<Transport> transports = new ArrayList<>();

    private record Side(Transport transport, String address) {

        void failsAt(String other, @Nullable Kind kind, String words) {
            StepVerifier.create(transport.request("search", other, ByteBuffer.allocate(1)))
                    .expectErrorSatisfies(error -> {
                        assertThat(error)
                                .isInstanceOf(Transport.NotSentException.class)
                                .hasMessageContaining(words);
                        assertThat(error.getCause() instanceof DialRefusedException cause ? cause.kind() : null)
                                .as("%s", error)
                                .isEqualTo(kind);
                    })
                    .verify(Cluster.SOON);
        }
    }

    @AfterEach
    void closeAll() {
        Flux.fromIterable(transports).flatMap(Transport::close).blockLast(Cluster.SOON);
    }

    private Side start(String cluster, RSocketTransportConfig config) {
        Transport transport = new RSocketTransport(config);
        transports.add(transport);
        String id = "n" + transports.size();
        String address = "127.0.0.1:" + FreePorts.one();
        Member self = Member.newBuilder().setId(id).addAddresses(address).build();
        transport
                .start(
                        new Transport.Identity(
                                cluster, Transport.Identity.NO_GENERATION, self, ByteString.copyFromUtf8(id)),
                        address)
                .block(Cluster.SOON);
        return new Side(transport, address);
    }

    @Test
    void anotherClusterRefusesTheHandshake() {
        start("ours", PLAIN).failsAt(start("theirs", PLAIN).address, Kind.HANDSHAKE, "cluster 'theirs'");
    }

    @Test
    void aNodeThatStillStartsRefusesNothing() {
        start("ours", PLAIN).failsAt(start("ours", PLAIN).address, null, "NOT_YET");
    }

    @Test
    @Tag("slow")
    void eachDifferenceInTlsRefusesTheHandshakeAndIsNamed() {
        TestCertificates authority = new TestCertificates(directory, "ours");
        Side plain = start("ours", PLAIN);
        Side secured = start("ours", PLAIN.withTls(authority.issue("a", "127.0.0.1")));
        Side misnamed = start("ours", PLAIN.withTls(authority.issue("b", "elsewhere")));
        Side foreign = start("ours", PLAIN.withTls(new TestCertificates(directory, "theirs").issue("c", "127.0.0.1")));

        secured.failsAt(plain.address, Kind.HANDSHAKE, "it does not use TLS");
        plain.failsAt(secured.address, Kind.HANDSHAKE, "it uses TLS");
        foreign.failsAt(secured.address, Kind.HANDSHAKE, "TLS");
        secured.failsAt(misnamed.address, Kind.HANDSHAKE, "elsewhere");
        misnamed.failsAt(secured.address, Kind.HANDSHAKE, "certificate");
    }

    @Test
    void aClosedPortRefusesTheConnection() {
        start("ours", PLAIN).failsAt("127.0.0.1:" + FreePorts.one(), Kind.CONNECTION, "connection refused");
    }

    @Test
    @Tag("slow")
    void aProxyThatClosesOrResetsSaysNothing() {
        RSocketTransportConfig brief =
                PLAIN.withConnectTimeout(Duration.ofMillis(200)).withHandshakeTimeout(Duration.ofMillis(200));
        TlsFiles files = new TestCertificates(directory, "ours").issue("a", "127.0.0.1");
        for (Side caller : List.of(start("ours", brief), start("ours", brief.withTls(files)))) {

            for (int linger : List.of(-1, 0)) {
                DisposableServer proxy = TcpServer.create()
                        .host("127.0.0.1")
                        .childOption(ChannelOption.SO_LINGER, linger)
                        .doOnConnection(Connection::dispose)
                        .bindNow();
                try {
                    for (int call = 0; call < 5; call++) { // the reset meets the dial at different steps
                        caller.failsAt("127.0.0.1:" + proxy.port(), null, "cannot reach");
                    }
                } finally {
                    proxy.disposeNow();
                }
            }
        }
    }
}
