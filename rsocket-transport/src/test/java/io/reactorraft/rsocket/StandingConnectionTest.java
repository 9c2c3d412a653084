package io.reactorraft.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.reactorraft.proto.HelloReply.Verdict;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import io.reactorraft.rsocket.fixtures.TcpProxy;
import io.reactorraft.rsocket.internal.frames.FrameConnection;
import io.reactorraft.spi.Transport.Refusal;
import io.reactorraft.testkit.RecordingReceiver;
import io.reactorraft.testkit.TransportNode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class StandingConnectionTest {
    private static final int MESSAGES = 200;

    /** More than sockets hold, so that some wait. */
    private static final ByteString CONTENT = ByteString.copyFrom(new byte[64 << 10]);

    /** A node that has found its group leaves the transport for a moment, and then reads who its members are. */
    @Test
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

    /** Such a peer is greeted once, and never hears of the verdicts of single groups. */
    @Test
    void servesAGroupThatIsReadyLaterThoughThePeerIsOfAnEarlierVersion() {
        String address = RSocketTransportTest.freeAddress();
        try (Cluster cluster = new Cluster();
                TcpProxy earlier = new TcpProxy(address, StandingConnectionTest::clearByGroup)) {
            TransportNode a = cluster.start("a");
            TransportNode b = cluster.start("b", address).reachedAt(earlier.address());
            RecordingReceiver late = new RecordingReceiver();
            b.transport().join("late", late);
            RecordingReceiver waits = new RecordingReceiver()
                    .judging(peer -> new Refusal(Verdict.NOT_YET, "has yet to read who its members are"));
            a.transport().join("late", waits);
            a.transport().peers("late", List.of(b.member()));
            Cluster.introduce(a, b);
            assertThat(a.transport().status("late"))
                    .singleElement()
                    .satisfies(peer -> assertThat(peer.reachable()).isFalse());

            waits.judging(peer -> null);
            a.transport().peers("late", List.of(b.member()));
            assertThat(late.await(Cluster.SOON, heard -> {
                        a.transport()
                                .send(
                                        "late",
                                        a.append(b, 1).toBuilder()
                                                .setGroupId("late")
                                                .build());
                        return !heard.messages().isEmpty();
                    }))
                    .isTrue();
        }
    }

    /** Its field in a greeting, 8, follows the time in milliseconds, field 7. */
    private static void clearByGroup(byte[] bytes) {
        int timeLength = CodedOutputStream.computeUInt64Size(7, System.currentTimeMillis());
        for (int at = 0; at + timeLength + 1 < bytes.length; at++) {
            if (bytes[at] == 7 << 3 && bytes[at + timeLength] == 8 << 3 && bytes[at + timeLength + 1] == 1) {
                bytes[at + timeLength + 1] = 0;
            }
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

    private static Message heartbeat(TransportNode from, TransportNode to, long index) {
        return from.append(to, index).toBuilder()
                .setType(MessageType.MSG_HEARTBEAT)
                .setContext(CONTENT)
                .build();
    }
}
