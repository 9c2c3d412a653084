package io.reactorraft.rsocket;

import static io.reactorraft.testkit.TransportNode.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.reactorraft.proto.Hello;
import io.reactorraft.proto.HelloReply;
import io.reactorraft.proto.HelloReply.Verdict;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.proto.Standing;
import io.reactorraft.rsocket.internal.frames.Batch;
import io.reactorraft.rsocket.internal.frames.FrameConnection;
import io.reactorraft.rsocket.internal.frames.Purpose;
import io.reactorraft.spi.Transport.Refusal;
import io.reactorraft.testkit.RecordingReceiver;
import io.reactorraft.testkit.TransportNode;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.util.retry.Retry;

class StandingConnectionTest {
    private static final int MESSAGES = 200;

    /** More than sockets hold, so that some wait. */
    private static final ByteString CONTENT = ByteString.copyFrom(new byte[64 << 10]);

    /** A node that has found its group leaves the transport for a moment, and then reads who its members are. */
    @Test
    @Tag("slow")
    void waitsForAGroupThatStarts() throws InterruptedException {
        RSocketTransportConfig config = Cluster.PATIENT.withCloseGrace(Duration.ofSeconds(2));
        try (Cluster cluster = new Cluster(config)) {
            TransportNode a = cluster.start("a");
            TransportNode b = cluster.start("b");
            Cluster.introduce(a, b);
            FrameConnection connection = Cluster.connection(a, "b");

            b.leave();
            b.ear().judging(peer -> new Refusal(Verdict.NOT_YET, "has yet to read who its members are"));
            b.transport().join(TransportNode.GROUP, b.ear());
            b.peers(a);
            CountDownLatch graceIsOver = new CountDownLatch(1);
            connection.schedule(graceIsOver::countDown, config.closeGrace().multipliedBy(2));
            assertThat(graceIsOver.await(1, TimeUnit.MINUTES)).isTrue();

            b.ear().judging(peer -> null);
            b.peers(a);
            a.awaitWayTo(b);
            assertThat(Cluster.connection(a, "b")).isSameAs(connection);
        }
    }

    @Test
    void letsOutWhatWaitsThoughItCarriedNoAppends() {
        try (Cluster cluster = new Cluster(Cluster.PATIENT.withCloseGrace(Cluster.SOON))) {
            TransportNode a = cluster.start("a");
            TransportNode b = cluster.start("b");
            a.peers(b);
            b.peers(a);
            b.await("hears a heartbeat", node -> {
                a.transport().send(TransportNode.GROUP, heartbeat(a, b, 0));
                return !b.ear().messages().isEmpty();
            });
            for (int index = 1; index <= MESSAGES; index++) {
                a.transport().send(TransportNode.GROUP, heartbeat(a, b, index));
            }
            a.transport().close().block(Cluster.SOON);
            b.await(
                    "hears the last heartbeat",
                    node -> node.ear().messages().stream().anyMatch(message -> message.getIndex() == MESSAGES));
        }
    }

    @Test
    void aFinishedSnapshotDoesNotKeepANodeThatHasLeft() {
        try (Cluster cluster = new Cluster()) {
            TransportNode a = cluster.start("a");
            TransportNode b = cluster.start("b");
            Cluster.introduce(a, b);

            WeakReference<?> left = receiveSnapshotAndLeave(a, b);

            b.await("forgets the node", node -> {
                System.gc();
                return left.refersTo(null);
            });
        }
    }

    private static WeakReference<?> receiveSnapshotAndLeave(TransportNode from, TransportNode to) {
        RecordingReceiver shard = new RecordingReceiver();
        from.transport().join("shard", new RecordingReceiver());
        Disposable joined = to.transport().join("shard", shard);
        SnapshotMetadata snapshot =
                SnapshotMetadata.newBuilder().setGroupId("shard").setIndex(1).build();
        from.transport()
                .sendSnapshot(to.id(), snapshot, Flux.just(1).map(ByteBuffer::allocate))
                .retryWhen(Retry.fixedDelay(1_000, Duration.ofMillis(50)))
                .block(Cluster.SOON);
        joined.dispose();
        return new WeakReference<>(shard);
    }

    private static Message heartbeat(TransportNode from, TransportNode to, long index) {
        return from.append(to, index).toBuilder()
                .setType(MessageType.MSG_HEARTBEAT)
                .setContext(CONTENT)
                .build();
    }

    /** Member b has a shard that rejoins, while the connection of member a stays open for another group. */
    @Nested
    class WhenAGroupRejoins {
        private static final String SHARD = "shard";
        private static final ByteString DIRECTORY = ByteString.EMPTY;
        private static final ByteString OF_A = ByteString.copyFromUtf8("new data of a");
        private static final ByteString OF_B = ByteString.copyFromUtf8("new data of b");

        private final Cluster cluster = new Cluster();
        private final TransportNode b = cluster.start("b");
        private final Disposable earlierNode = b.transport().join(SHARD, new RecordingReceiver());
        private final RecordingReceiver rejoined = new RecordingReceiver()
                .standingAt(Standing.newBuilder().setDataId(OF_B).build());

        @AfterEach
        void close() {
            cluster.close();
        }

        @Test
        void messagesThatAGreetingHasOvertakenAreDropped() throws IOException {
            rejoin();
            try (RawPeer a = welcomed(helloOfA(OF_A))) {
                a.channel(
                        3,
                        batch(
                                vote(SHARD, 1, DIRECTORY, OF_B), // of a's earlier node
                                vote(SHARD, 2, OF_A, DIRECTORY), // for b's earlier node
                                vote(SHARD, 3, OF_A, OF_B),
                                vote(GROUP, 4, DIRECTORY, DIRECTORY)));

                b.await("hears the other group", node -> !node.ear().messages().isEmpty());
            }
            assertThat(rejoined.messages()).extracting(Message::getTerm).containsExactly(3L);
        }

        @Test
        void theVotesOfADiskThatIsRefusedByNowAreDroppedAtOnce() throws IOException, InterruptedException {
            rejoin();
            try (RawPeer a = welcomed(helloOfA(OF_A))) {
                rejoined.judging(peer -> new Refusal(Verdict.WIPED, "its disk was replaced"));
                b.transport().peers(SHARD, List.of());
                CountDownLatch judged = new CountDownLatch(1);
                ((RSocketTransport) b.transport()).running().change(links -> judged.countDown());
                assertThat(judged.await(1, TimeUnit.MINUTES)).isTrue();

                a.channel(3, batch(vote(SHARD, 1, OF_A, OF_B), vote(GROUP, 2, DIRECTORY, DIRECTORY)));

                b.await("hears the other group", node -> !node.ear().messages().isEmpty());
            }
            assertThat(rejoined.messages()).isEmpty();
        }

        private void rejoin() {
            earlierNode.dispose();
            b.transport().join(SHARD, rejoined);
        }

        private RawPeer welcomed(Hello.Builder hello) throws IOException {
            RawPeer a = new RawPeer(b.address()).setup(Purpose.MESSAGES, hello.build());
            HelloReply reply = a.askForVerdict();
            assertThat(reply.getVerdict()).isEqualTo(Verdict.WELCOME);
            assertThat(reply.getRefusalsList()).isEmpty();
            return a;
        }

        /** The address is b's own, so that b dials nobody else. */
        private Hello.Builder helloOfA(ByteString dataId) {
            return Hello.newBuilder()
                    .setProtocolVersion(Handshake.PROTOCOL_VERSION)
                    .setClusterId(b.identity().clusterId())
                    .setBootId(TransportNode.boot())
                    .setKnowsRejoin(true)
                    .setSelf(TransportNode.member("a", b.address()).toBuilder()
                            .addStandings(Standing.newBuilder().setGroupId(GROUP))
                            .addStandings(
                                    Standing.newBuilder().setGroupId(SHARD).setDataId(dataId)));
        }

        private static Message vote(String groupId, long term, ByteString from, ByteString to) {
            return Message.newBuilder()
                    .setType(MessageType.MSG_VOTE_RESPONSE)
                    .setGroupId(groupId)
                    .setFrom("a")
                    .setTo("b")
                    .setTerm(term)
                    .setFromDataId(from)
                    .setToDataId(to)
                    .build();
        }

        private static ByteBuf batch(Message... messages) {
            List<Message> all = List.of(messages);
            return Batch.encode(
                    all, all.stream().mapToInt(Batch::sizeOf).sum(), new UnpooledByteBufAllocator(false, true));
        }
    }
}
