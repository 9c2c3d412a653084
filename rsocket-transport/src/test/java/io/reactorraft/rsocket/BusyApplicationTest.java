package io.reactorraft.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.rsocket.fixtures.TestCertificates;
import io.reactorraft.rsocket.internal.frames.FrameConnection;
import io.reactorraft.testkit.TransportNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

class BusyApplicationTest {

    private final Schedulers.Snapshot usual = Schedulers.setFactoryWithSnapshot(new Schedulers.Factory() {
        @Override
        public Scheduler newParallel(int parallelism, ThreadFactory threads) {
            return withoutThreads();
        }

        @Override
        public Scheduler newBoundedElastic(int threadCap, int taskCap, ThreadFactory threads, int ttlSeconds) {
            return withoutThreads();
        }

        @Override
        public Scheduler newSingle(ThreadFactory threads) {
            return withoutThreads();
        }
    });

    private static Scheduler withoutThreads() {
        return Schedulers.fromExecutorService(new ScheduledThreadPoolExecutor(1, task -> null));
    }

    @AfterEach
    void restore() {
        Schedulers.resetFrom(usual);
    }

    @Test
    @Tag("slow")
    void membersRenewACertificateConnectAndStayConnected(@TempDir Path directory) {
        TestCertificates authority = new TestCertificates(directory, "ours");
        RSocketTransportConfig config = Cluster.PATIENT.withKeepAlive(Duration.ofMillis(500), Duration.ofSeconds(24));
        try (Cluster left = new Cluster(config.withTls(authority.issue("a", "another")));
                Cluster right = new Cluster(config.withTls(authority.issue("b", "b")))) {
            TransportNode a = left.start("a");
            TransportNode b = right.start("b");
            b.ear().answering(Mono::just);
            authority.issue("a", "a");
            Cluster.introduce(a, b);
            FrameConnection first = Cluster.connection(a, "b");

            Set<Duration> roundTrips = new HashSet<>();
            a.await("probes again and again", node -> {
                Cluster.inside(node)
                        .links()
                        .status(TransportNode.GROUP)
                        .forEach(peer -> roundTrips.add(peer.roundTrip()));
                return roundTrips.size() > 3;
            });
            assertThat(first.isDisposed()).isFalse();
            assertThat(a.request(b.address(), "echo")).isEqualTo(StandardCharsets.UTF_8.encode("echo"));

            first.dispose();
            first.onClose().onErrorComplete().block(Cluster.SOON);
            a.awaitWayTo(b);
        }
    }

    /** Else such callers would take all of {@code maxConnections}. */
    @Test
    void aSilentCallerIsSentAway() throws IOException {
        try (Cluster cluster = new Cluster(Cluster.PATIENT.withHandshakeTimeout(Duration.ofMillis(100)));
                RawPeer silent = new RawPeer(cluster.start("a").address())) {
            silent.awaitClosed();
        }
    }
}
