package io.reactorraft.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.reactorraft.rsocket.fixtures.SocketPair;
import io.reactorraft.rsocket.internal.frames.Purpose;
import io.reactorraft.rsocket.internal.network.Loops;
import io.reactorraft.testkit.TransportNode;
import io.rsocket.frame.SetupFrameCodec;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.Disposable;

class DiallerTest {

    private final Loops loops = new Loops(1, SocketPair.SOON, true);

    @AfterEach
    void close() {
        loops.close(SocketPair.SOON).block(SocketPair.SOON);
    }

    /** Where no {@link Prober} asks, RSocket is to find out as soon: somebody waits for an answer, or for a snapshot. */
    @ParameterizedTest
    @EnumSource(Purpose.class)
    void asksForASignOfLifeAsOftenAsNobodyElseDoes(Purpose purpose) throws IOException {
        RSocketTransportConfig config = RSocketTransportConfig.defaults()
                .withConnectTimeout(SocketPair.SOON)
                .withHandshakeTimeout(SocketPair.SOON);
        Handshake handshake = new Handshake(TransportNode.identity("near", "127.0.0.1:1"), new Groups());
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + listener.getLocalPort();
            listener.setSoTimeout(Math.toIntExact(SocketPair.SOON.toMillis()));
            Disposable dialling = new Dialler(config, loops, handshake, null)
                    .dial(address, "far", purpose, null)
                    .subscribe(session -> {}, error -> {});
            try (Socket accepted = listener.accept()) {
                ByteBuf setup = firstFrame(accepted);
                Duration interval = Duration.ofMillis(SetupFrameCodec.keepAliveInterval(setup));
                Duration lifetime = Duration.ofMillis(SetupFrameCodec.keepAliveMaxLifetime(setup));
                if (purpose == Purpose.MESSAGES) {
                    assertThat(interval).isGreaterThan(config.keepAliveTimeout());
                } else {
                    assertThat(interval).isEqualTo(Duration.ofSeconds(2));
                    assertThat(lifetime).isEqualTo(Duration.ofSeconds(5));
                }
            } finally {
                dialling.dispose();
            }
        }
    }

    private static ByteBuf firstFrame(Socket accepted) throws IOException {
        DataInputStream in = new DataInputStream(accepted.getInputStream());
        int length = in.readUnsignedByte() << 16 | in.readUnsignedShort();
        return Unpooled.wrappedBuffer(in.readNBytes(length));
    }
}
