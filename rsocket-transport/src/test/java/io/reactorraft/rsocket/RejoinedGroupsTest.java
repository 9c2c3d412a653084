package io.reactorraft.rsocket;

import static io.reactorraft.testkit.TransportNode.GROUP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.reactorraft.proto.Hello;
import io.reactorraft.proto.HelloReply;
import io.reactorraft.proto.HelloReply.Verdict;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import io.reactorraft.proto.Standing;
import io.reactorraft.rsocket.internal.frames.Batch;
import io.reactorraft.rsocket.internal.frames.Purpose;
import io.reactorraft.rsocket.internal.frames.RequestRoute;
import io.reactorraft.testkit.RecordingReceiver;
import io.reactorraft.testkit.TransportNode;
import io.rsocket.frame.ErrorFrameCodec;
import io.rsocket.frame.FrameHeaderCodec;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;

/** Member b has a shard that rejoins, while the connection of member a stays open for another group. */
class RejoinedGroupsTest {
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
        try (RawPeer a = welcomed(helloOfA(OF_A).setKnowsRejoin(true))) {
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
    void aMemberOfAnOlderReleaseLosesItsWelcomeAtOnceInThatGroupAlone() throws IOException {
        try (RawPeer a = welcomed(helloOfA(DIRECTORY))) {
            rejoin();

            a.request(3, new RequestRoute(RequestRoute.Kind.REQUEST, SHARD));
            ByteBuf answer = a.read();
            while (FrameHeaderCodec.streamId(answer) != 3) {
                answer = a.read();
            }
            assertThat(ErrorFrameCodec.dataUtf8(answer)).contains("has rejoined group 'shard'", "upgrade 'a'");

            a.channel(5, batch(vote(SHARD, 1, DIRECTORY, DIRECTORY), vote(GROUP, 2, DIRECTORY, DIRECTORY)));
            b.await("hears the other group", node -> !node.ear().messages().isEmpty());
        }
        assertThat(rejoined.messages()).isEmpty();
    }

    /** Its verdict is about the directory's data id. A welcome would count the new node as the old voter, and a refusal would end it. */
    @Test
    void theVerdictOfAnOlderReleaseDoesNotCount() {
        Groups groups = new Groups();
        groups.join(SHARD, rejoined);
        Handshake handshake = new Handshake(b.identity(), groups);

        for (Verdict verdict : List.of(Verdict.WELCOME, Verdict.WIPED)) {
            HelloReply reply = HelloReply.newBuilder()
                    .setVerdict(verdict)
                    .setHello(helloOfA(DIRECTORY))
                    .build();
            assertThatThrownBy(() -> handshake.accept(reply, handshake.hello("a", null, null), "a:1", false))
                    .isInstanceOfSatisfying(Handshake.RefusedException.class, refused -> {
                        assertThat(refused.first().byPeer()).isFalse();
                        assertThat(refused).hasMessageContainingAll("VERSION", "upgrade 'a'");
                    });
        }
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

    /** As release 0.6 says it. The address is b's own, so that b dials nobody else. */
    private Hello.Builder helloOfA(ByteString dataId) {
        return Hello.newBuilder()
                .setProtocolVersion(Handshake.PROTOCOL_VERSION)
                .setClusterId(b.identity().clusterId())
                .setBootId(TransportNode.boot())
                .setByGroup(true)
                .setSelf(TransportNode.member("a", b.address()).toBuilder()
                        .addStandings(Standing.newBuilder().setGroupId(GROUP))
                        .addStandings(Standing.newBuilder().setGroupId(SHARD).setDataId(dataId)));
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
        return Batch.encode(all, all.stream().mapToInt(Batch::sizeOf).sum(), new UnpooledByteBufAllocator(false, true));
    }
}
