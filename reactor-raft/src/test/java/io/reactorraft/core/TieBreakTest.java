package io.reactorraft.core;

import static io.reactorraft.core.Cluster.change;
import static io.reactorraft.proto.ConfChangeType.ADD_LEARNER;
import static io.reactorraft.proto.ConfChangeType.ADD_VOTER;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.proto.MessageType;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Each race of a tie between two voters, step by step. At first n1 leads, n2 votes, n3 learns, and the record names both voters. */
class TieBreakTest {

    private final Cluster cluster = Cluster.of(3);
    private final TestNode leader = cluster.elect(1);
    private final TestNode follower = cluster.node(2);
    private TieRecord record = TieRecord.FIRST;

    TieBreakTest() {
        leader.proposeChange(change(ADD_LEARNER, "n3"));
        cluster.settle();
        vouch();
    }

    @Test
    void theLeaderCommitsAloneOnlyOnceTheRecordSaysSo() {
        cluster.isolate(follower);
        leader.propose("waits");
        TieBreak.Request request = ask(leader);
        cluster.settle();
        assertThat(leader.commands()).isEmpty();

        assertThat(leader.raw().tieBreak().granted(request)).isTrue();
        cluster.settle();

        assertThat(leader.commands()).containsExactly("waits");
        assertThat(record.askedBy(follower)).isNull();
    }

    @Test
    void theFollowerGoesOnAloneInANewTermAndTheLeaderMayNot() {
        leader.propose("acknowledged");
        cluster.settle();
        cluster.isolate(leader);

        TieBreak.Request request = ask(follower);
        assertThat(follower.raw().role()).isEqualTo(RaftRole.CANDIDATE);
        assertThat(request.term()).isEqualTo(leader.raw().term() + 1);
        follower.raw().tieBreak().granted(request);
        cluster.settle();
        follower.propose("alone");
        cluster.settle();

        assertThat(follower.commands()).containsExactly("acknowledged", "alone");
        assertThat(record.askedBy(leader)).isNull();
    }

    @Test
    void aCandidateWaitsForASlowRecordButNotForEver() {
        cluster.isolate(leader);
        ask(follower);

        for (int timeout = 0; timeout < Candidate.TIMEOUTS_FOR_A_TIE; timeout++) {
            follower.tick(follower.raw().electionTicksLeft());
        }
        assertThat(follower.raw().role()).isEqualTo(RaftRole.CANDIDATE);
        follower.tick(follower.raw().electionTicksLeft());
        assertThat(follower.raw().role()).isEqualTo(RaftRole.PRE_CANDIDATE);
    }

    @Test
    void aLeaderThatHasAskedVouchesNoMore() {
        ask(leader);

        assertThat(leader.raw().tieBreak().vouch()).isZero();
        assertThat(leader.raw().tieBreak().awaitsAnswer()).isTrue();
    }

    @Test
    void aLeaderThatHasAskedGivesNobodyElseAVote() {
        ask(leader);

        assertThat(leader.proposeChange(change(ADD_VOTER, "n3"))).isEqualTo(StepOutcome.PROPOSAL_DROPPED);
        assertThat(leader.proposeChange(change(ADD_LEARNER, "n2"))).isEqualTo(StepOutcome.TAKEN);
    }

    @Test
    void aFollowerThatHoldsTheLossOfItsVoteMayNotAsk() {
        leader.proposeChange(change(ADD_LEARNER, "n2"));
        long index = leader.raw().lastIndex();
        cluster.lose(message -> message.getCommit() >= index);
        cluster.settle();

        assertThat(leader.members().getVotersList()).containsExactly("n1");
        assertThat(follower.members().getVotersList()).contains("n2");
        assertThat(record.askedBy(follower)).isNull();
    }

    @Test
    void aChangeOfTheLearnersBarsNobodyFromAsking() {
        cluster.isolate(follower);
        leader.proposeChange(change(ADD_LEARNER, "n4"), change(ADD_LEARNER, "n5"));
        leader.raw().tieBreak().granted(ask(leader));
        cluster.settle();

        assertThat(leader.members().getLearnersList()).contains("n4", "n5");
        assertThat(leader.raw().tieBreak().isAlone()).isTrue();
    }

    @Test
    void theRecordOfEarlierVotersNamesNobody() {
        demoteAndPromoteTheFollower();

        assertThat(record.askedBy(follower)).isNull();
        vouch();
        assertThat(record.askedBy(follower)).isNotNull();
    }

    @Test
    void aGrantEndsWithItsVoters() {
        TieBreak.Request request = ask(leader);
        leader.raw().tieBreak().granted(request);
        demoteAndPromoteTheFollower();

        assertThat(leader.raw().tieBreak().isAlone()).isFalse();
        assertThat(leader.raw().tieBreak().granted(request)).isFalse();
    }

    @Test
    void aGrantEndsWithItsTerm() {
        TieBreak.Request request = ask(leader);
        leader.raw().tieBreak().granted(request);
        handOver(leader, follower);
        handOver(follower, leader);

        assertThat(leader.raw().tieBreak().isAlone()).isFalse();
        assertThat(leader.raw().tieBreak().granted(request)).isFalse();
    }

    @Test
    void aLeaderThatWasTheOnlyVoterNeedsNoRecordThatNamesIt() {
        demoteAndPromoteTheFollower();
        cluster.isolate(follower);

        assertThat(leader.raw().tieBreak().vouch()).isZero();
        assertThat(record.askedBy(leader)).isNotNull();
    }

    /** Otherwise n2 and n3 could elect n3 as two of three voters, while n1 commits alone. */
    @Test
    void nobodyGoesOnAloneWhileAFormerVoterCouldBeElected() {
        leader.proposeChange(change(ADD_VOTER, "n3"));
        cluster.settle();
        leader.proposeChange(change(ADD_LEARNER, "n3"));
        cluster.settle();
        cluster.lose(message -> message.getType() == MessageType.MSG_APPEND);

        assertThat(leader.raw().tieBreak().vouch()).isZero();
        assertThat(record.askedBy(leader)).isNull();
    }

    @Test
    void aRoundCountsOnlyOnceALaterHeartbeatIsAnswered() {
        TieBreak tie = leader.raw().tieBreak();
        TieBreak.Round first = Objects.requireNonNull(tie.beginRound());
        assertThat(tie.isAnswered(first)).isFalse();
        leader.tick(1);
        cluster.settle();
        TieBreak.Round second = Objects.requireNonNull(tie.beginRound());

        assertThat(tie.isAnswered(first)).isTrue();
        assertThat(tie.isAnswered(second)).isFalse();
        assertThat(follower.raw().tieBreak().beginRound()).isNull();
    }

    @Test
    void aFollowerThatHasAskedAnswersNoRound() {
        cluster.isolate(follower);
        ask(follower);
        TieBreak.Round round = Objects.requireNonNull(leader.raw().tieBreak().beginRound());
        cluster.heal();
        leader.tick(1);
        cluster.settle();

        assertThat(leader.raw().tieBreak().isAnswered(round)).isFalse();
    }

    private void demoteAndPromoteTheFollower() {
        leader.proposeChange(change(ADD_LEARNER, "n2"));
        cluster.settle();
        leader.proposeChange(change(ADD_VOTER, "n2"));
        cluster.settle();
    }

    private void handOver(TestNode from, TestNode to) {
        from.raw().transferLeadership(to.id());
        cluster.settle();
        assertThat(to.raw().role()).isEqualTo(RaftRole.LEADER);
    }

    private void vouch() {
        leader.raw().tieBreak().vouch();
        cluster.settle();
        record = Objects.requireNonNull(record.renewedBy(leader));
        assertThat(record.whole()).containsExactlyInAnyOrder("n1", "n2");
    }

    private TieBreak.Request ask(TestNode node) {
        TieBreak.Request request = Objects.requireNonNull(record.askedBy(node));
        record = record.granting(node, request);
        return request;
    }
}
