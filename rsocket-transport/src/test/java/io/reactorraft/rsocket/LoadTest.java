package io.reactorraft.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.Message;
import io.reactorraft.rsocket.fixtures.LogCapture;
import io.reactorraft.rsocket.internal.frames.Purpose;
import io.reactorraft.rsocket.internal.frames.RequestRoute;
import io.reactorraft.spi.Metric;
import io.reactorraft.testkit.TransportNode;
import io.rsocket.frame.FrameHeaderCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

class LoadTest {

    private static final RSocketTransportConfig ROOMY = Cluster.PATIENT.withMaxQueuedMessages(200_000);

    @Test
    @Tag("slow")
    void aHundredThousandMessagesArriveInOrderFromBothSidesAtOnce() throws InterruptedException {
        int count = 100_000;
        try (Cluster cluster = new Cluster(ROOMY)) {
            TransportNode a = cluster.start("a");
            TransportNode b = cluster.start("b");
            TransportNode c = cluster.start("c");
            Cluster.introduce(a, b, c);
            InOrder atB = new InOrder(2 * count);
            InOrder atA = new InOrder(count);
            b.ear().onMessage(atB::receive);
            a.ear().onMessage(atA::receive);

            Thread others = new Thread(() -> {
                for (long index = 1; index <= count; index++) {
                    c.send(b, index);
                    b.send(a, index);
                }
            });
            others.start();
            for (long index = 1; index <= count; index++) {
                a.send(b, index);
            }

            atB.awaitAll();
            atA.awaitAll();
            others.join();
        }
    }

    @Test
    void theSignOfLifeOvertakesLargeAnswers() throws IOException {
        int answers = 4;
        int size = 15 << 20;
        try (Cluster cluster = new Cluster()) {
            TransportNode b = cluster.start("b");
            b.ear().answering(question -> Mono.just(ByteBuffer.allocate(size)));
            try (RawPeer asker = new RawPeer(b.address())) {
                Handshake own = new Handshake(TransportNode.identity("a", "127.0.0.1:1"), new Groups());
                asker.setup(Purpose.REQUESTS.setup(own.hello("b", null, null)), 60_000, 600_000)
                        .askForVerdict();
                for (int i = 0; i < answers; i++) {
                    asker.request(3 + 2 * i, new RequestRoute(RequestRoute.Kind.REQUEST, TransportNode.GROUP));
                }
                int probe = 3 + 2 * answers;
                asker.request(probe, RequestRoute.PROBE);

                long before = 0;
                ByteBuf frame = asker.read();
                while (FrameHeaderCodec.streamId(frame) != probe) {
                    before += frame.readableBytes();
                    frame = asker.read();
                }
                assertThat(before).as("bytes of answers that came first").isLessThan((long) answers * size / 2);
            }
        }
    }

    @Test
    void aMessageOfEightMebibytesPassesAndOneAboveTheLimitIsDroppedWithoutBreakingAnything() {
        Map<String, AtomicLong> dropped = new ConcurrentHashMap<>();
        try (Cluster cluster = new Cluster();
                LogCapture log = LogCapture.of("io.reactorraft.rsocket")) {
            TransportNode a = cluster.start("a");
            TransportNode b = cluster.start("b");
            a.transport().measure((metric, group, peer, value) -> {
                if (metric == Metric.PEER_DROPPED_APPENDS) {
                    dropped.computeIfAbsent(String.valueOf(peer), id -> new AtomicLong())
                            .addAndGet(value);
                }
            });
            Cluster.introduce(a, b);
            dropped.clear();
            Message large = withEntry(a.append(b, 1), 8 << 20);

            a.transport().send(TransportNode.GROUP, large);
            a.transport().send(TransportNode.GROUP, withEntry(a.append(b, 2), 17 << 20));
            a.send(b, 3);

            b.awaitHeard(2);
            assertThat(b.heard().get(0)).isEqualTo(large);
            assertThat(b.heardIndexes()).containsExactly(1L, 3L);
            a.await("reports the loss", node -> node.ear().unreachable().contains("b"));
            assertThat(dropped.get("b")).hasValue(1);
            assertThat(log.containing("dropped a MSG_APPEND of ")).hasSize(1);
        }
    }

    @Test
    void aStalledReceiverHasItsSenderDropAndReportButNeverGatherMoreThanTheLimit() {
        int limit = 100;
        try (Cluster cluster = new Cluster(Cluster.PATIENT.withMaxQueuedMessages(limit))) {
            TransportNode a = cluster.start("a");
            TransportNode b = cluster.start("b");
            AtomicLong dropped = new AtomicLong();
            Cluster.introduce(a, b);
            a.transport().measure((metric, group, peer, value) -> {
                if (metric == Metric.PEER_DROPPED_APPENDS) {
                    dropped.addAndGet(value);
                }
            });
            CountDownLatch stall = new CountDownLatch(1);
            b.ear().onMessage(message -> InOrder.await(stall));

            int sent = 0;
            while (dropped.get() < 1_000) {
                a.transport().send(TransportNode.GROUP, withEntry(a.append(b, ++sent), 50_000));
            }
            stall.countDown();
            b.awaitHeard(sent - (int) dropped.get());

            assertThat(b.heardIndexes()).isSorted();
            assertThat(a.ear().unreachable())
                    .as("reports for 1000 dropped messages")
                    .hasSizeBetween(1, 200);
        }
    }

    private static Message withEntry(Message message, int bytes) {
        return message.toBuilder()
                .addEntries(Entry.newBuilder().setData(ByteString.copyFrom(new byte[bytes])))
                .build();
    }

    /** Counts messages and checks the order of each sender. */
    private static final class InOrder {
        private final CountDownLatch missing;
        private final Map<String, Long> last = new ConcurrentHashMap<>();
        private final AtomicLong outOfOrder = new AtomicLong();

        InOrder(int count) {
            missing = new CountDownLatch(count);
        }

        void receive(Message message) {
            Long before = last.put(message.getFrom(), message.getIndex());
            if (message.getIndex() != (before == null ? 1 : before + 1)) {
                outOfOrder.incrementAndGet();
            }
            missing.countDown();
        }

        void awaitAll() {
            await(missing);
            assertThat(outOfOrder).hasValue(0);
        }

        static void await(CountDownLatch latch) {
            try {
                assertThat(latch.await(3 * Cluster.SOON.toSeconds(), TimeUnit.SECONDS))
                        .as("%s messages are missing", latch.getCount())
                        .isTrue();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
