package io.reactorraft.server.rsocket;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.netty.buffer.Unpooled;
import io.reactorraft.server.store.ClientBytes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.netty.DisposableServer;
import reactor.netty.tcp.TcpServer;
import reactor.test.StepVerifier;

class ClientConnectionTest {

    private static final Duration SOON = Duration.ofSeconds(60);
    private static final int MIB = 1 << 20;

    /** More than the system holds for a client that does not read, and less than one may wait for. */
    private static final int WAITING_BYTES = 12 * MIB;

    @Test
    void thereIsRoomOnceTheClientHasRead() throws IOException {
        try (Pair pair = new Pair(SOON)) {
            StepVerifier.create(pair.server.room()).expectComplete().verify(SOON);
            pair.fill();
            assertThat(pair.server.waitingBytes()).isGreaterThan(ClientConnection.BUSY_BYTES);
            StepVerifier.create(pair.server.room())
                    .expectSubscription()
                    .expectNoEvent(Duration.ofMillis(100))
                    .then(pair::read)
                    .expectComplete()
                    .verify(SOON);
        }
    }

    @Test
    void aClientThatTakesNothingIsCutOffAndOneForWhichNothingWaitsIsNot() throws IOException {
        Duration patience = Duration.ofMillis(50);
        try (Pair idle = new Pair(patience);
                Pair stalled = new Pair(patience)) {
            stalled.fill();
            stalled.server.onClose().onErrorComplete().block(SOON);
            assertThat(idle.server.isDisposed()).isFalse();
        }
    }

    @Test
    void aClientForWhichTooMuchWaitsIsCutOff() throws IOException {
        try (Pair stalled = new Pair(Duration.ofDays(1))) {
            for (long sent = 0; sent < 2 * ClientConnection.MAX_BACKLOG_BYTES; sent += WAITING_BYTES) {
                stalled.fill();
            }
            stalled.server.onClose().onErrorComplete().block(SOON);
            assertThat(stalled.server.isDisposed()).isTrue();
        }
    }

    @Test
    void aClientThatDoesNotSendTheRestOfARequestIsCutOff() throws IOException {
        Duration patience = Duration.ofMillis(50);
        try (Pair idle = new Pair(patience);
                Pair slow = new Pair(patience)) {
            slow.server.receive().subscribe(frame -> {}, error -> {});
            slow.client.getOutputStream().write(new byte[] {0, 1, 0, 42}); // a frame of 256 bytes, and one of them
            slow.server.onClose().onErrorComplete().block(SOON);
            assertThat(idle.server.isDisposed()).isFalse();
        }
    }

    @Test
    void aClientThatDoesNotReadIsCutOffSoonerWhenClientsHaveTakenAllMemory() throws IOException {
        ClientBytes clients = new ClientBytes(4 * MIB);
        try (Pair stalled = new Pair(SOON, clients)) {
            stalled.fill();
            stalled.server.onClose().onErrorComplete().block(SOON);
            assertThat(clients.taken()).isZero();
        }
    }

    @Test
    void aClientThatDoesNotReadGivesWayToWaitingWatchers() throws IOException {
        ClientBytes clients = new ClientBytes(128 * MIB);
        clients.setWanted(true);
        Duration patience = Duration.ofSeconds(10);
        Logger log = (Logger) LoggerFactory.getLogger(ClientConnection.class);
        ListAppender<ILoggingEvent> said = new ListAppender<>();
        said.start();
        log.addAppender(said);
        log.setLevel(Level.WARN);
        try (Pair idle = new Pair(patience, clients);
                Pair stalled = new Pair(patience, clients)) {
            stalled.fill();

            stalled.server.onClose().onErrorComplete().block(SOON);

            assertThat(idle.server.isDisposed()).isFalse();
            assertThat(said.list).anyMatch(line -> line.getFormattedMessage().contains("watchers need the memory"));
        } finally {
            log.detachAppender(said);
            log.setLevel(null);
        }
    }

    @Test
    void aStrangerLosesItsPlaceAndAClientKeepsIt() throws IOException {
        Duration patience = Duration.ofMillis(50);
        try (Pair known = new Pair(patience);
                Pair stranger = new Pair(patience)) {
            stranger.server.setStranger(true);
            stranger.server.onClose().onErrorComplete().block(SOON);
            assertThat(known.server.isDisposed()).isFalse();
        }
    }

    /** A connection and the socket at its other end. */
    private static final class Pair implements AutoCloseable {
        private final Sinks.One<ClientConnection> accepted = Sinks.one();
        private final DisposableServer listener;
        private final Socket client = new Socket();
        private final ClientConnection server;

        Pair(Duration patience) throws IOException {
            this(patience, ClientBytes.ofProcess());
        }

        Pair(Duration patience, ClientBytes clients) throws IOException {
            listener = requireNonNull(TcpServer.create()
                    .host("127.0.0.1")
                    .port(0)
                    .doOnConnection(connection ->
                            accepted.tryEmitValue(new ClientConnection(connection, 2 * MIB, patience, clients)))
                    .bind()
                    .block(SOON));
            client.setReceiveBufferSize(16 << 10);
            client.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), listener.port()));
            server = requireNonNull(accepted.asMono().block(SOON));
        }

        void fill() {
            for (int sent = 0; sent < WAITING_BYTES; sent += MIB) {
                server.sendFrame(1, Unpooled.wrappedBuffer(new byte[MIB]));
            }
        }

        void read() {
            Mono.fromCallable(() -> client.getInputStream().readNBytes(WAITING_BYTES))
                    .block(SOON);
        }

        @Override
        public void close() throws IOException {
            client.close();
            listener.disposeNow(SOON);
        }
    }
}
