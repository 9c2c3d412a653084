package io.reactorraft.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBufAllocator;
import io.netty.util.ResourceLeakDetector;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.rsocket.fixtures.LogCapture;
import io.reactorraft.rsocket.fixtures.SocketPair;
import io.reactorraft.rsocket.fixtures.TestCertificates;
import io.reactorraft.rsocket.internal.frames.FrameGuard;
import io.reactorraft.rsocket.internal.frames.HostilePeerException.Kind;
import io.reactorraft.spi.internal.HostPort;
import io.reactorraft.testkit.TransportNode;
import io.rsocket.DuplexConnection;
import io.rsocket.RSocket;
import io.rsocket.core.RSocketConnector;
import io.rsocket.transport.ClientTransport;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.reflect.Proxy;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A closed transport leaves no thread, no port and no buffer behind. */
public class NothingIsLeftTest {

    private static final Duration SOON = Cluster.SOON;

    private final LogCapture leaks = LogCapture.of("io.netty.util.ResourceLeakDetector");

    /** A thread of an earlier test lives for a moment after its transport has closed. */
    @BeforeEach
    void earlierThreadsHaveEnded() {
        awaitNoThreadOfOurs();
    }

    @AfterEach
    void nothingIsLeft() {
        awaitNoThreadOfOurs();
        assertThat(ResourceLeakDetector.getLevel()).isEqualTo(ResourceLeakDetector.Level.PARANOID);
        for (int i = 0; i < 5; i++) {
            System.gc();
            // The detector speaks when the next buffer is made.
            ByteBufAllocator.DEFAULT.buffer(1).release();
            ByteBufAllocator.DEFAULT.directBuffer(1).release();
        }
        leaks.close();
        assertThat(leaks.containing("LEAK")).isEmpty();
    }

    @Test
    @Tag("slow")
    void nothingLeaksAfterMessagesRequestsAndASnapshot() throws Exception {
        String address;
        try (Cluster cluster = new Cluster()) {
            TransportNode a = cluster.start("a");
            TransportNode b = cluster.start("b");
            b.ear().answering(Mono::just);
            Cluster.introduce(a, b);
            address = b.address();
            for (long index = 1; index <= 10_000; index++) {
                a.send(b, index);
                if (index % 2_000 == 0) {
                    a.awaitWayTo(b);
                }
            }
            for (int i = 0; i < 100; i++) {
                a.request(address, "echo " + i);
            }
            a.transport()
                    .sendSnapshot(
                            "b",
                            SnapshotMetadata.newBuilder()
                                    .setGroupId(TransportNode.GROUP)
                                    .build(),
                            Flux.range(0, 200).map(i -> ByteBuffer.allocate(10_000)))
                    .block(SOON);
        }
        try (ServerSocket again = new ServerSocket(HostPort.parse(address).port())) {
            assertThat(again.isBound()).isTrue();
        }
    }

    @Test
    @Tag("slow")
    void nothingLeaksAfterAPeerThatReadNothing() {
        CountDownLatch stall = new CountDownLatch(1);
        Cluster cluster = new Cluster();
        TransportNode a = cluster.start("a");
        TransportNode b = cluster.start("b");
        Cluster.introduce(a, b);
        b.ear().onMessage(message -> {
            try {
                assertThat(stall.await(SOON.toSeconds(), java.util.concurrent.TimeUnit.SECONDS))
                        .isTrue();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        for (long index = 1; index <= 3_000; index++) {
            a.transport()
                    .send(
                            TransportNode.GROUP,
                            a.append(b, index).toBuilder()
                                    .setContext(com.google.protobuf.ByteString.copyFrom(new byte[20_000]))
                                    .build());
        }

        a.transport().close().block(SOON);
        stall.countDown();
        cluster.close();
    }

    @Test
    @Tag("slow")
    void nothingLeaksAfterRequestsThatNobodyAnswers() {
        try (Cluster cluster = new Cluster()) {
            TransportNode a = cluster.start("a");
            TransportNode b = cluster.start("b");
            b.ear().answering(body -> Mono.never());
            Cluster.introduce(a, b);
            for (int i = 0; i < 50; i++) {
                a.transport()
                        .request(TransportNode.GROUP, b.address(), ByteBuffer.allocate(100_000))
                        .subscribe(answer -> {}, error -> assertThat(error).isNotNull());
            }
        }
    }

    /** A caller sends its first request right behind its SETUP frame. RSocket reads no further once it has refused that frame. */
    @Test
    @Tag("slow")
    void nothingLeaksAfterACallerWhoseCertificateNamesAnother(@TempDir Path directory) {
        TestCertificates authority = new TestCertificates(directory, "ours");
        try (Cluster left = new Cluster(Cluster.PATIENT.withTls(authority.issue("a", "another")));
                Cluster right = new Cluster(Cluster.PATIENT.withTls(authority.issue("b", "b")))) {
            TransportNode a = left.start("a");
            TransportNode b = right.start("b");
            a.peers(a, b);
            b.await("refuses it", node -> Cluster.inside(node).listener().hostile(Kind.SETUP) > 0);
        }
    }

    @Test
    void nothingLeaksAfterFramesBehindARefusedFirstFrame() throws IOException {
        byte[] cancel = {0, 0, 6, 0, 0, 0, 1, 0x24, 0};
        try (Cluster cluster = new Cluster();
                RawPeer peer = new RawPeer(cluster.start("a").address())) {
            peer.send(ByteBuffer.allocate(2 * cancel.length)
                            .put(cancel)
                            .put(cancel)
                            .array())
                    .awaitClosed();
        }
    }

    @Test
    void nothingLeaksAfterADialThatIsCancelledWhileItsSetupFrameLeaves() {
        try (SocketPair pair = new SocketPair(FrameGuard.ofDialled())) {
            BaseSubscriber<RSocket> dial = new BaseSubscriber<>() {};
            DuplexConnection cancelling = (DuplexConnection) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {DuplexConnection.class},
                    (proxy, method, arguments) -> {
                        if (method.getName().equals("sendFrame")) {
                            dial.cancel();
                        }
                        return method.invoke(pair.near(), arguments);
                    });
            ClientTransport transport = () -> Mono.just(cancelling);

            // On a thread that ends: Netty's pool of a living thread would keep the frame from being collected.
            assertThat(pair.nearIs(() -> RSocketConnector.create()
                            .connect(transport)
                            .subscribeWith(dial)
                            .isDisposed()))
                    .isTrue();
        }
    }

    @Test
    void nothingLeaksAfterAStartThatWasRefused() {
        try (Cluster cluster = new Cluster()) {
            TransportNode a = cluster.start("a");
            RSocketTransport late = new RSocketTransport();
            late.start(TransportNode.identity("b", a.address()), a.address())
                    .onErrorComplete()
                    .block(SOON);
        }
    }

    @Test
    void aTransportThatWasNeverStartedHasNoThreads() {
        RSocketTransport inert = new RSocketTransport();
        inert.peers(TransportNode.GROUP, List.of(TransportNode.member("b", "127.0.0.1:1")));

        assertThat(threadsOfOurs()).isEmpty();
        inert.close().block(SOON);
    }

    public static void awaitNoThreadOfOurs() {
        long deadline = System.nanoTime() + SOON.toNanos();
        List<String> threads = threadsOfOurs();
        while (!threads.isEmpty() && System.nanoTime() < deadline) {
            LockSupport.parkNanos(Duration.ofMillis(5).toNanos());
            threads = threadsOfOurs();
        }
        assertThat(threads).isEmpty();
    }

    /** The threads of one moment. {@link Thread#getAllStackTraces} can miss both a thread that ends and one that it has just started. */
    private static List<String> threadsOfOurs() {
        return Arrays.stream(ManagementFactory.getThreadMXBean().dumpAllThreads(false, false, 0))
                .map(ThreadInfo::getThreadName)
                .filter(name -> name.startsWith("raft-"))
                .filter(name -> !name.startsWith("raft-dns-")) // all look-ups of a process share it
                .toList();
    }
}
