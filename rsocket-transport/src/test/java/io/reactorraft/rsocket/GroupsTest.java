package io.reactorraft.rsocket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.Hello;
import io.reactorraft.proto.HelloReply;
import io.reactorraft.proto.HelloReply.Verdict;
import io.reactorraft.proto.Standing;
import io.reactorraft.rsocket.internal.frames.Purpose;
import io.reactorraft.rsocket.internal.standings.Introduction;
import io.reactorraft.spi.Transport.Identity;
import io.reactorraft.spi.Transport.Refusal;
import io.reactorraft.testkit.RecordingReceiver;
import io.reactorraft.testkit.TransportNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;

class GroupsTest {
    private static final Refusal REMOVED = new Refusal(Verdict.REMOVED, "it was removed", 50);
    private static final Refusal WIPED = new Refusal(Verdict.WIPED, "it has another disk", 50);
    private static final Refusal NOT_YET = new Refusal(Verdict.NOT_YET, "it reads its log back");

    private final Member caller = new Member("a");
    private final Member answerer = new Member("b");

    @Test
    void theHandshakeRefusesNothingButTheGroupThatHasSomethingAgainstTheCaller() {
        caller.join("orders").join("billing");
        answerer.join("orders", WIPED).join("billing");

        HelloReply reply = answerer.judge(caller.hello());
        assertThat(reply.getVerdict()).isEqualTo(Verdict.WELCOME);
        assertThat(objections(caller.accept(reply))).containsExactly(Map.entry("orders", WIPED));
    }

    @Test
    void theHandshakeRefusesTheConnectionWhereNoCommonGroupIsLeft() {
        caller.join("orders").join("billing");
        answerer.join("orders", REMOVED).join("audit");

        assertThatThrownBy(() -> caller.accept(answerer.judge(caller.hello())))
                .isInstanceOfSatisfying(Handshake.RefusedException.class, refused -> {
                    Map<String, Objection> each = refused.objections();
                    assertThat(each).containsOnlyKeys("orders", "billing");
                    assertThat(each.get("orders"))
                            .satisfies(one -> assertThat(one.refusal()).isEqualTo(REMOVED));
                    assertThat(each.get("billing"))
                            .satisfies(
                                    one -> assertThat(one.refusal().isNotYet()).isTrue());
                });
    }

    @Test
    void theHandshakeWaitsForNoGroupThatHasNoVerdictYet() {
        caller.join("orders").join("billing");
        answerer.join("orders", NOT_YET).join("billing");
        assertThat(objections(caller.accept(answerer.judge(caller.hello()))))
                .containsExactly(Map.entry("orders", NOT_YET));
    }

    /** One of them was forced to go on alone. */
    @Test
    void theHandshakeComparesTheGenerationOfEachGroup() {
        caller.joinAt("orders", 0).joinAt("billing", 3).joinAt("audit", Identity.NO_GENERATION);
        answerer.joinAt("orders", 1).joinAt("billing", 3).joinAt("audit", 2);
        assertThat(objections(caller.accept(answerer.judge(caller.hello()))))
                .extractingByKey("orders")
                .satisfies(refusal -> assertThat(refusal.verdict()).isEqualTo(Verdict.WRONG_GENERATION));
        assertThat(objections(answerer.accept(caller.judge(answerer.hello()))))
                .as("the earlier generation has no say")
                .containsOnlyKeys("orders");
    }

    @Test
    void theCallerReportsWhichOfItsGroupsRefuseTheAnsweringPeer() {
        caller.join("orders", REMOVED).join("billing");
        answerer.join("orders").join("billing");
        HelloReply reply = answerer.judge(caller.hello());
        caller.accept(reply);
        assertThat(caller.handshake
                        .hello("b", null, new Introduction(reply.getHello()))
                        .getRefusingList())
                .containsExactly("orders");
    }

    /** Such a member takes the one verdict that it gets for that of all its groups. */
    @Test
    void theVerdictForTheConnectionIsTheMildestOfItsGroups() {
        caller.join("orders").join("billing");
        answerer.join("orders", WIPED).join("billing");
        assertThat(answerer.judge(caller.hello()).getVerdict()).isEqualTo(Verdict.WELCOME);

        answerer.join("billing", NOT_YET);
        assertThat(answerer.judge(caller.hello()).getVerdict()).isEqualTo(Verdict.NOT_YET);

        answerer.join("billing", REMOVED);
        HelloReply reply = answerer.judge(caller.hello());
        assertThat(reply.getVerdict()).isNotEqualTo(Verdict.WELCOME);
        assertThat(reply.getKnownIndex()).as("known, and not how far").isEqualTo(1);
    }

    @Test
    void aCallerIsJudgedByTheGroupsThatItNamesOrElseByAll() {
        caller.join("orders");
        answerer.join("orders", REMOVED).join("billing");
        assertThat(answerer.judge(caller.hello()))
                .extracting(HelloReply::getVerdict, HelloReply::getKnownIndex)
                .containsExactly(Verdict.REMOVED, 50L);
        assertThat(answerer.judge(nameless(caller.hello())).getVerdict()).isEqualTo(Verdict.WELCOME);
    }

    @Test
    void eachOfManyGroupsIsShownOnlyItsOwnStanding() {
        List<String> shown = new ArrayList<>();
        for (int group = 0; group < 100; group++) {
            String groupId = "g" + group;
            RecordingReceiver ear = new RecordingReceiver().judging(peer -> {
                peer.getStandingsList().forEach(standing -> shown.add(groupId + " " + standing.getGroupId()));
                return null;
            });
            caller.join(groupId, ear);
            answerer.join(groupId, ear);
        }

        caller.accept(answerer.judge(caller.hello()));

        assertThat(shown).hasSize(200).allMatch(pair -> pair.matches("(g\\d+) \\1"));
    }

    @Test
    void aConnectionForOneGroupIsToldOfThatGroupAlone() {
        caller.join("orders").join("billing");
        answerer.join("orders").join("billing");
        Hello ofOne = caller.handshake.hello("b", "orders", null);

        HelloReply reply = answerer.handshake.judge(new Introduction(ofOne), Purpose.REQUESTS);

        assertThat(new Introduction(reply.getHello()).groups()).containsExactly("orders");
    }

    @Test
    void anotherReceiverIsNewsOnlyIfItIsOfAnotherStart() {
        answerer.join("orders");
        caller.join("orders", startedAs("first"));
        Handshake.Result welcome = caller.accept(answerer.judge(caller.hello()));

        caller.join("orders", startedAs("first")).join("billing", startedAs("first"));
        assertThat(caller.handshake.hasTold(welcome, "orders")).isTrue();
        assertThat(caller.handshake.hasTold(welcome, "billing")).isFalse();
        caller.join("orders", startedAs("second"));
        assertThat(caller.handshake.hasTold(welcome, "orders")).isFalse();
        caller.leave("orders");
        assertThat(caller.handshake.hasTold(welcome, "orders")).isFalse();
    }

    @Test
    void aNodeThatHasFoundItsGroupIsNewsAlthoughItIsOfTheSameStart() {
        answerer.join("orders");
        caller.join("orders", startedAs("first"));
        Handshake.Result welcome = caller.accept(answerer.judge(caller.hello()));

        Standing found =
                startedAs("first").standing().toBuilder().setRole("FOLLOWER").build();
        caller.join("orders", new RecordingReceiver().standingAt(found));

        assertThat(caller.handshake.hasTold(welcome, "orders")).isFalse();
    }

    private static RecordingReceiver startedAs(String run) {
        return new RecordingReceiver()
                .standingAt(Standing.newBuilder()
                        .setRunId(ByteString.copyFromUtf8(run))
                        .build());
    }

    private static Map<String, Refusal> objections(Handshake.Result welcome) {
        return welcome.objections().entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, each -> each.getValue().refusal()));
    }

    /** As a process says it that has joined no group yet. */
    private static Hello nameless(Hello hello) {
        Hello.Builder nameless = hello.toBuilder();
        nameless.getSelfBuilder().clearStandings();
        return nameless.build();
    }

    /** A process with its groups, without a connection. */
    private static final class Member {
        private final Groups groups = new Groups();
        private final Map<String, Disposable> joined = new HashMap<>();
        private final Handshake handshake;
        private final String other;

        Member(String id) {
            other = id.equals("a") ? "b" : "a";
            handshake = new Handshake(TransportNode.identity(id, id + ":1"), groups);
        }

        Member join(String groupId) {
            return join(groupId, new RecordingReceiver());
        }

        Member join(String groupId, Refusal refusal) {
            return join(groupId, new RecordingReceiver().judging(peer -> refusal));
        }

        Member joinAt(String groupId, long generation) {
            return join(
                    groupId,
                    new RecordingReceiver()
                            .standingAt(Standing.newBuilder()
                                    .setGeneration(generation)
                                    .build()));
        }

        private Member join(String groupId, RecordingReceiver ear) {
            leave(groupId);
            joined.put(groupId, groups.join(groupId, ear));
            return this;
        }

        void leave(String groupId) {
            Disposable before = joined.remove(groupId);
            if (before != null) {
                before.dispose();
            }
        }

        Hello hello() {
            return handshake.hello(other, null, null);
        }

        HelloReply judge(Hello caller) {
            return handshake.judge(new Introduction(caller), Purpose.MESSAGES);
        }

        Handshake.Result accept(HelloReply reply) {
            return handshake.accept(reply, hello(), "host:1", false);
        }
    }
}
