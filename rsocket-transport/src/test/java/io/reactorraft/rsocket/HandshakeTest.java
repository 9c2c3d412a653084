package io.reactorraft.rsocket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.proto.Hello;
import io.reactorraft.proto.HelloReply;
import io.reactorraft.proto.HelloReply.Verdict;
import io.reactorraft.proto.Standing;
import io.reactorraft.rsocket.internal.frames.KeepAlive;
import io.reactorraft.rsocket.internal.frames.Purpose;
import io.reactorraft.rsocket.internal.standings.Introduction;
import io.reactorraft.spi.Transport.Identity;
import io.reactorraft.spi.Transport.Refusal;
import io.reactorraft.testkit.RecordingReceiver;
import io.reactorraft.testkit.TransportNode;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class HandshakeTest {

    private final Handshake a = of("cluster", 0, "a");
    private final Handshake b = of("cluster", 0, "b");

    @Test
    void welcomesAMemberAndIsWelcomed() {
        HelloReply reply = b.judge(new Introduction(hello(a, "b")), Purpose.MESSAGES);

        assertThat(reply.getVerdict()).isEqualTo(Verdict.WELCOME);
        assertThat(a.accept(reply, hello(a, "b"), "host:1", false)
                        .answerer()
                        .hello()
                        .getSelf()
                        .getId())
                .isEqualTo("b");
    }

    @Test
    void carriesWhatAMemberIsToBeKnownBy() {
        Identity identity = TransportNode.identity("a", "a:1");
        Hello hello = hello(new Handshake(identity, new Groups()), "b");

        assertThat(hello.getSelf()).isEqualTo(identity.self());
        assertThat(hello.getBootId()).isEqualTo(identity.bootId());
        assertThat(hello.getSelf().getDataId().isEmpty()).isFalse();
        assertThat(hello.getTimeMillis()).isPositive();
    }

    @Test
    void letsWhoeverAnswersAnswerWhereNobodyIsMeant() {
        assertThat(b.judge(new Introduction(hello(a, "")), Purpose.MESSAGES).getVerdict())
                .isEqualTo(Verdict.WELCOME);
    }

    @Test
    void refusesAnotherCluster() {
        refuses(
                hello(of("other", 0, "a"), "b"),
                Verdict.WRONG_CLUSTER,
                "'b' belongs to cluster 'cluster', 'a' to 'other'");
    }

    @Test
    void refusesAnEarlierGeneration() {
        HelloReply refusal = of("cluster", 1, "b").judge(new Introduction(hello(a, "b")), Purpose.MESSAGES);
        assertThat(refusal.getVerdict()).isEqualTo(Verdict.WRONG_GENERATION);
        assertThat(refusal.getReason()).contains("'b' is of generation 1 of the cluster, 'a' of 0");
    }

    @Test
    void refusesACallerWhoMeantAnother() {
        refuses(hello(a, "c"), Verdict.NOT_ADDRESSEE, "'c' was called, 'b' answers");
    }

    @Test
    void refusesACallerOfItsOwnName() {
        refuses(hello(b, ""), Verdict.NOT_ADDRESSEE, "'b' is the id of the member that answers, too");
    }

    @Test
    void aCallerOfAnEarlierGenerationIsWelcomeOnlyAsAMemberOrWithoutAGeneration() {
        Identity later = new Identity("cluster", 2, TransportNode.member("b", "b:1"), TransportNode.boot());
        Groups groups = new Groups();
        groups.join(
                "group",
                new RecordingReceiver().knowing(member -> member.getId().equals("a")));
        Handshake knowing = new Handshake(later, groups);
        assertThat(knowing.judge(new Introduction(hello(of("cluster", 0, "a"), "b")), Purpose.MESSAGES)
                        .getVerdict())
                .isEqualTo(Verdict.WELCOME);
        assertThat(knowing.judge(new Introduction(hello(of("cluster", 1, "c"), "b")), Purpose.MESSAGES)
                        .getVerdict())
                .isEqualTo(Verdict.WRONG_GENERATION);
        assertThat(knowing.judge(new Introduction(hello(of("cluster", 3, "c"), "b")), Purpose.MESSAGES)
                        .getVerdict())
                .as("who is behind finds out from its log")
                .isEqualTo(Verdict.WELCOME);
        assertThat(knowing.judge(
                                new Introduction(hello(of("cluster", Identity.NO_GENERATION, "c"), "b")),
                                Purpose.MESSAGES)
                        .getVerdict())
                .as("it is about to join")
                .isEqualTo(Verdict.WELCOME);
        assertThat(of("cluster", Identity.NO_GENERATION, "c")
                        .judge(new Introduction(hello(knowing, "c")), Purpose.MESSAGES)
                        .getVerdict())
                .isEqualTo(Verdict.WELCOME);
    }

    @Test
    void refusesAnotherVersion() {
        Hello later = hello(a, "b").toBuilder()
                .setProtocolVersion(Handshake.PROTOCOL_VERSION + 1)
                .build();

        refuses(later, Verdict.VERSION, "'b' speaks protocol version 1, 'a' speaks 2");
    }

    private static Hello withStanding(Hello hello, Consumer<Standing.Builder> change) {
        Hello.Builder changed = hello.toBuilder();
        assertThat(changed.getSelfBuilder().getStandingsBuilderList())
                .isNotEmpty()
                .allSatisfy(change);
        return changed.build();
    }

    /** The message as releases 0.6 and 0.7 send it. */
    private static List<Hello> ofOldReleases(Hello hello) {
        return List.of(
                hello.toBuilder().clearKnowsRejoin().build(), withStanding(hello, group -> group.setRuntimeVersion(4)));
    }

    @Test
    void refusesACallerOfRelease07OrEarlierWithAdvice() {
        for (Hello old : ofOldReleases(hello(a, "b"))) {
            HelloReply reply = b.judge(new Introduction(old), Purpose.MESSAGES);

            assertThat(reply.getVerdict()).isEqualTo(Verdict.VERSION);
            assertThat(reply.getReason())
                    .contains("'a' runs release 0.7 or earlier", "to 0.8 first", "stop all of them");
        }
    }

    /** A welcome would let the old member into the group, and a rejection could end this node. */
    @Test
    void trustsNoVerdictOfRelease07OrEarlier() {
        for (Hello old : ofOldReleases(hello(b, "a"))) {
            for (Verdict verdict : List.of(Verdict.WELCOME, Verdict.WIPED, Verdict.REMOVED, Verdict.NOT_YET)) {
                HelloReply reply = HelloReply.newBuilder()
                        .setVerdict(verdict)
                        .setHello(old)
                        .build();
                assertThatThrownBy(() -> a.accept(reply, hello(a, "b"), "host:1", false))
                        .hasMessageContainingAll("VERSION", "'b' runs release 0.7 or earlier");
            }
        }
    }

    @Test
    void welcomesACallerOfRelease08() {
        Hello last =
                withStanding(hello(a, "b"), group -> group.setRuntimeVersion(4).setStoreFormat(2));

        assertThat(b.judge(new Introduction(last), Purpose.MESSAGES).getVerdict())
                .isEqualTo(Verdict.WELCOME);
    }

    @Test
    void sendsTheFieldThatRelease08Demands() {
        assertThat(hello(a, "b")).matches(Hello::getKnowsRejoin);
    }

    @Test
    void isNotMisledByAWelcomeFromSomebodyElse() {
        HelloReply welcome = HelloReply.newBuilder().setHello(hello(b, "a")).build();
        HelloReply foreign = HelloReply.newBuilder()
                .setHello(hello(of("other", 0, "b"), "a"))
                .build();

        assertThatThrownBy(() -> a.accept(welcome, hello(a, "c"), "host:1", false))
                .hasMessageContaining("'c' was called, 'b' answers");
        assertThatThrownBy(() -> a.accept(foreign, hello(a, "b"), "host:1", false))
                .hasMessageContaining("WRONG_CLUSTER");
    }

    @Test
    void namesAddressVerdictAndReasonOfARefusal() {
        HelloReply refusal = HelloReply.newBuilder()
                .setVerdict(Verdict.REMOVED)
                .setReason("removed at index 7")
                .setKnownIndex(7)
                .setHello(hello(b, "a"))
                .build();

        assertThatThrownBy(() -> a.accept(refusal, hello(a, "b"), "host:1", false))
                .isInstanceOfSatisfying(Handshake.RefusedException.class, refused -> {
                    assertThat(refused.first().byPeer()).isTrue();
                    assertThat(refused.first().refusal())
                            .isEqualTo(new Refusal(Verdict.REMOVED, "removed at index 7", 7));
                })
                .hasMessage("refused at host:1 as REMOVED: removed at index 7");
    }

    @Test
    void believesNoRefusalOfWhomItDidNotCallNorOfAnotherCluster() {
        for (Verdict verdict : List.of(Verdict.REMOVED, Verdict.WIPED, Verdict.WRONG_GENERATION, Verdict.NOT_YET)) {
            HelloReply foreign = HelloReply.newBuilder()
                    .setVerdict(verdict)
                    .setHello(hello(of("other", 0, "b"), "a"))
                    .build();
            isOurs(foreign, "b", Verdict.WRONG_CLUSTER);
            isOurs(foreign.toBuilder().setHello(hello(b, "a")).build(), "c", Verdict.NOT_ADDRESSEE);
        }
    }

    private void isOurs(HelloReply reply, String addressee, Verdict verdict) {
        assertThatThrownBy(() -> a.accept(reply, hello(a, addressee), "host:1", false))
                .isInstanceOfSatisfying(Handshake.RefusedException.class, refused -> {
                    assertThat(refused.first().byPeer())
                            .as("%s", reply.getVerdict())
                            .isFalse();
                    assertThat(refused.first().refusal().verdict()).isEqualTo(verdict);
                });
    }

    @Test
    void takesAKeepaliveThatIsNeitherABurdenNorUseless() {
        assertThat(KeepAlive.acceptable(1_000, 3_000)).isTrue();
        assertThat(KeepAlive.acceptable(99, 3_000)).isFalse();
        assertThat(KeepAlive.acceptable(60_001, 180_000)).isFalse();
        assertThat(KeepAlive.acceptable(1_000, 1_999)).isFalse();
        assertThat(KeepAlive.acceptable(1_000, 100_001)).isFalse();
        assertThat(KeepAlive.acceptable(-1, -1)).isFalse();
        assertThat(KeepAlive.acceptable(0, 0)).isFalse();
    }

    private void refuses(Hello caller, Verdict verdict, String reason) {
        HelloReply reply = b.judge(new Introduction(caller), Purpose.MESSAGES);
        assertThat(reply.getVerdict()).isEqualTo(verdict);
        assertThat(reply.getReason()).contains(reason);
    }

    private static Handshake of(String clusterId, long generation, String id) {
        Groups groups = new Groups();
        groups.join("group", new RecordingReceiver());
        return new Handshake(
                new Identity(clusterId, generation, TransportNode.member(id, id + ":1"), TransportNode.boot()), groups);
    }

    private static Hello hello(Handshake of, String addressee) {
        return of.hello(addressee, null, null);
    }
}
