package io.reactorraft.core;

import static io.reactorraft.core.Messages.heartbeat;
import static io.reactorraft.core.Messages.message;
import static io.reactorraft.core.Messages.only;
import static io.reactorraft.core.Messages.single;
import static io.reactorraft.core.Messages.vote;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import org.junit.jupiter.api.Test;

/** Thesis §6.4.1, the followers' half of a lease: see {@link Promises}. A tick has 100 ms, and an election timeout 10 ticks. */
class LeasePromiseTest {
    private static final long MILLIS = 1_000_000;
    private static final long PROMISE = 200 * MILLIS;
    private static final long ELECTION_TIMEOUT = 1_000 * MILLIS;

    private static TestNode started() {
        return new TestNode(
                "n1", PaperNodes.THREE, config -> config.leases(true).preVote(false));
    }

    private static TestNode free() {
        TestNode node = started();
        node.raw().passNanos(ELECTION_TIMEOUT);
        return node;
    }

    /** It has just answered n2, the leader of term 1, and has lost it. */
    private static TestNode promised() {
        TestNode node = free();
        assertThat(promises(node, PROMISE)).isTrue();
        return node;
    }

    private static boolean promises(TestNode node, long asked) {
        node.raw()
                .step(heartbeat("n2", "n1", 1, 0).toBuilder()
                        .setHeartbeatRound(7)
                        .setPromiseNanos(asked)
                        .build());
        Message answer = single(node.settle(), MessageType.MSG_HEARTBEAT_RESPONSE, "n2");
        node.raw().forgetLeader();
        return answer.getHeartbeatRound() == 7;
    }

    /** What the node's vote for n3 says of its promise. */
    private static long told(TestNode node) {
        node.raw().step(vote("n3", "n1", 6, 9, 1));
        Message answer = single(node.settle(), MessageType.MSG_VOTE_RESPONSE, "n3");
        assertThat(answer.getReject()).isFalse();
        return answer.getPromiseNanos();
    }

    private static boolean grants(TestNode node, Message request) {
        node.raw().step(request);
        return node.settle().stream().anyMatch(answer -> !answer.getReject());
    }

    /** The node wins by the vote of n3, which also takes its first entry. */
    private static TestNode wins(TestNode node, long voterPromised) {
        if (node.raw().role() == RaftRole.FOLLOWER) {
            node.raw().campaign();
        }
        assertThat(only(node.settle(), MessageType.MSG_VOTE)).hasSize(2);
        long term = node.raw().term();
        node.raw()
                .step(Messages.voted("n3", "n1", term, true).toBuilder()
                        .setPromiseNanos(voterPromised)
                        .build());
        node.settle();
        node.raw().step(Messages.acknowledge("n3", "n1", term, 1));
        assertThat(node.raw().role()).isEqualTo(RaftRole.LEADER);
        return node;
    }

    private static void assertCommitsAfter(TestNode leader, long nanos) {
        assertThat(leader.raw().awaitedNanos()).isEqualTo(nanos);
        leader.raw().passNanos(nanos - 1);
        assertThat(leader.raw().commitIndex()).isZero();
        leader.raw().passNanos(1);
        assertThat(leader.raw().commitIndex()).isEqualTo(1);
    }

    @Test
    void aLeaderAsksForTwoHeartbeats() {
        TestNode leader = wins(free(), 0);
        leader.tick(1);
        assertThat(only(leader.settle(), MessageType.MSG_HEARTBEAT))
                .extracting(Message::getPromiseNanos)
                .containsExactly(PROMISE, PROMISE);
    }

    @Test
    void aVoteSaysWhatIsLeftOfThePromise() {
        TestNode node = promised();
        node.raw().passNanos(70 * MILLIS);
        assertThat(told(node)).isEqualTo(130 * MILLIS);
        node.raw().passNanos(PROMISE);
        assertThat(told(node)).isZero();
    }

    @Test
    void theWinnerCommitsNothingBeforeThePromisesOfItsVotersAreOver() {
        assertCommitsAfter(wins(free(), 130 * MILLIS), 130 * MILLIS);
    }

    @Test
    void theWinnerCommitsNothingBeforeItsOwnPromiseIsOver() {
        assertCommitsAfter(wins(promised(), 130 * MILLIS), PROMISE);
    }

    @Test
    void aWinnerThatKeepsNoLeasesWaitsAllTheSame() {
        TestNode node = new TestNode("n1", PaperNodes.THREE, config -> config.preVote(false));
        assertCommitsAfter(wins(node, PROMISE), PROMISE);
    }

    @Test
    void aLeaderHandsOverOnlyAfterItsOwnWait() {
        TestNode leader = wins(free(), PROMISE);
        leader.raw().transferLeadership("n3");
        assertThat(only(leader.settle(), MessageType.MSG_TIMEOUT_NOW)).isEmpty();
        leader.raw().passNanos(PROMISE);
        assertThat(only(leader.settle(), MessageType.MSG_TIMEOUT_NOW)).hasSize(1);
    }

    @Test
    void theSuccessorOfAHandoverWaitsForNoPromise() {
        TestNode node = promised();
        node.raw().step(message(MessageType.MSG_TIMEOUT_NOW, "n2", "n1", 1).build());
        assertThat(wins(node, PROMISE).raw().commitIndex()).isEqualTo(1);
    }

    /** What makes check-quorum alone too weak: any message of a later term makes a node forget its leader. */
    @Test
    void aLaterTermFreesNobody() {
        TestNode node = promised();
        node.raw().step(message(MessageType.MSG_APPEND_RESPONSE, "n3", "n1", 5).build());
        assertThat(node.raw().term()).isEqualTo(5);
        assertThat(told(node)).isEqualTo(PROMISE);
    }

    @Test
    void aPromiseOutlivesTheEndOfLeases() {
        TestNode node = promised();
        node.raw().keepLeases(false);
        assertThat(promises(node, PROMISE)).isFalse();
        assertThat(told(node)).isEqualTo(PROMISE);
    }

    /** It may have promised just before it ended, and does not remember. */
    @Test
    void aRestartedVoterTellsOfTheLongestPromise() {
        TestNode node = promised();
        node.restart();
        assertThat(told(node)).isEqualTo(ELECTION_TIMEOUT);
    }

    @Test
    void nobodyPromisesMoreThanARestartMakesUpFor() {
        assertThat(promises(free(), ELECTION_TIMEOUT)).isTrue();
        assertThat(promises(free(), ELECTION_TIMEOUT + 1)).isFalse();
    }

    @Test
    void aNodeThatMayHavePromisedWaitsUntilItKnowsBetter() {
        TestNode leader = wins(
                new TestNode(
                        "n1",
                        PaperNodes.THREE,
                        config -> config.mayHavePromised(true).preVote(false)),
                0);
        assertThat(leader.raw().awaitedNanos()).isEqualTo(ELECTION_TIMEOUT);
        leader.raw().promisedNothing();
        assertThat(leader.raw().commitIndex()).isEqualTo(1);
    }

    @Test
    void aVoterInDoubtHoldsNoWinnerUp() {
        Message request = vote("n3", "n1", 6, 9, 1);
        TestNode node = new TestNode("n1", PaperNodes.THREE, config -> config.mayHavePromised(true));
        assertThat(grants(node, request)).isFalse();
        node.raw().promisedNothing();
        assertThat(told(node)).isZero();

        TestNode withLeases = new TestNode("n1", PaperNodes.THREE, config -> config.mayHavePromised(true));
        withLeases.raw().keepLeases(true);
        assertThat(told(withLeases)).isEqualTo(ELECTION_TIMEOUT);
    }

    @Test
    void aShortPromiseMakesNoFollowerImpatient() {
        TestNode node = promised();
        node.tick(9);
        assertThat(node.raw().role()).isEqualTo(RaftRole.FOLLOWER);
    }

    @Test
    void theCandidateOfAHandoverGetsAVoteWhileThePromiseLasts() {
        Message request = vote("n3", "n1", 2, 9, 1).toBuilder()
                .setContext(ByteString.copyFromUtf8("CampaignTransfer"))
                .build();
        assertThat(grants(promised(), request)).isTrue();
    }
}
