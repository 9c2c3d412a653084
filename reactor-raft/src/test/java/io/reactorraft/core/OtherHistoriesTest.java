package io.reactorraft.core;

import static io.reactorraft.core.Messages.after;
import static io.reactorraft.core.Messages.append;
import static io.reactorraft.core.Messages.entries;
import static io.reactorraft.core.Messages.heartbeat;
import static io.reactorraft.core.Messages.heartbeatResponse;
import static io.reactorraft.core.Messages.message;
import static io.reactorraft.core.Messages.only;
import static io.reactorraft.core.Messages.single;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.GroupState;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.proto.TermStart;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Disks were put back from copies, so that what one member has committed is not what another one has. */
class OtherHistoriesTest {

    private static final OtherHistory LEADER_LACKS_MINE = new OtherHistory("n2", 3, OtherHistory.Side.PEER);

    /** It has committed entries 1 to 3, of the terms 1, 1 and 2. */
    private static TestNode follower() {
        TestNode node = new TestNode("n1", PaperNodes.THREE, config -> config);
        node.log().append(entries(1, 1, 1, 2));
        node.log().hardState(HardState.newBuilder().setTerm(2).setCommit(3).build());
        node.restart();
        node.settle();
        return node;
    }

    @Test
    void aFollowerFollowsNoLeaderThatLacksWhatItHasCommitted() {
        for (Message message :
                List.of(append("n2", "n1", 3, after(3, 3), 3), append("n2", "n1", 3, after(2, 1), 3, 3, 3))) {
            TestNode follower = follower();
            follower.raw().step(heartbeat("n2", "n1", 3, 0));
            assertThat(follower.raw().leaderId()).isEqualTo("n2");
            follower.raw().step(message);
            assertThat(only(follower.settle(), MessageType.MSG_APPEND_RESPONSE)).isEmpty();
            assertThat(follower.raw().takeOtherHistories()).containsExactly(LEADER_LACKS_MINE);
            follower.raw().step(heartbeat("n2", "n1", 4, 0));
            assertThat(follower.raw().leaderId())
                    .as("until one has shown that it has it")
                    .isEmpty();
            assertThat(follower.raw().isKeptApart()).isTrue();
            follower.raw().step(append("n2", "n1", 4, after(3, 2), 3, 4));
            assertThat(follower.raw().leaderId()).isEqualTo("n2");
            assertThat(follower.raw().takeOtherHistories()).isEmpty();
        }
    }

    @Test
    void aNodeThatWasElectedItselfIsNotKeptApartAfterwards() {
        TestNode node = follower();
        node.raw().step(append("n2", "n1", 3, after(3, 3), 3));
        node.settle();
        assertThat(node.raw().isKeptApart()).isTrue();
        node.raw().campaign();
        node.settle();
        for (MessageType vote : List.of(MessageType.MSG_PRE_VOTE_RESPONSE, MessageType.MSG_VOTE_RESPONSE)) {
            node.raw().step(message(vote, "n3", "n1", 4).build());
            node.settle();
        }
        assertThat(node.raw().role()).isEqualTo(RaftRole.LEADER);

        node.raw().step(heartbeat("n3", "n1", 5, 0));
        assertThat(node.raw().isKeptApart()).isFalse();
        assertThat(node.raw().leaderId()).isEqualTo("n3");
    }

    /** A leader answers with an entry of its own term. */
    @Test
    void aReadIsNotAnsweredFromAnotherHistory() {
        TestNode follower = follower();
        Message answer = message(MessageType.MSG_READ_INDEX_RESPONSE, "n2", "n1", 3)
                .setIndex(3)
                .addEntries(Entry.newBuilder().setData(ByteString.copyFromUtf8("read")))
                .build();
        follower.raw().step(answer);
        follower.settle();
        assertThat(follower.readStates()).isEmpty();
        assertThat(follower.raw().takeOtherHistories()).containsExactly(LEADER_LACKS_MINE);
    }

    /** The snapshot tells of which terms the entries were that it stands for. */
    @Test
    void aSnapshotDoesNotReplaceWhatIsCommittedAndIsNotInIt() {
        for (long term = 2; term <= 3; term++) {
            TestNode follower = follower();
            SnapshotMetadata snapshot = MemoryLog.snapshotAt(9, 3, follower.members()).toBuilder()
                    .setGroup(GroupState.newBuilder()
                            .addTermStarts(TermStart.newBuilder().setTerm(term).setIndex(3)))
                    .build();
            follower.raw().step(Messages.snapshot("n2", "n1", 3, snapshot));
            follower.settle();
            assertThat(follower.appliedIndex()).isEqualTo(term == 2 ? 9 : 3);
            assertThat(follower.raw().takeOtherHistories()).hasSize(term == 2 ? 0 : 1);
        }
    }

    @Test
    void aLeaderDoesNotCountOnAFollowerThatHasCommittedWhatItLacks() {
        TestNode leader = PaperNodes.leader(3, 1, 1);
        leader.settle();
        leader.raw().readIndex(ByteString.copyFromUtf8("read"));
        leader.settle();
        Message answer = heartbeatResponse("n2", "n1", leader.raw().term()).toBuilder()
                .setKnownCommit(9)
                .setKnownCommitTerm(1)
                .build();
        leader.raw().step(answer);
        Message shown = single(leader.settle(), MessageType.MSG_APPEND, "n2");
        assertThat(shown.getIndex())
                .as("what the follower can compare")
                .isEqualTo(leader.raw().lastIndex());
        assertThat(shown.getEntriesCount()).isZero();
        assertThat(leader.raw().takeOtherHistories())
                .containsExactly(new OtherHistory("n2", 9, OtherHistory.Side.THIS_NODE));
        assertThat(Objects.requireNonNull(leader.raw().progress().get("n2")).recentActive())
                .isFalse();
    }

    /** As in figure 8, so that it is no proof of anything. */
    @Test
    void aCandidateDoesNotCountTheVoteOfOneThatHasCommittedWhatItLacks() {
        TestNode candidate = new TestNode("n1", PaperNodes.THREE, config -> config.preVote(false));
        candidate.log().append(entries(1, 1, 3));
        candidate.log().hardState(HardState.newBuilder().setTerm(3).setCommit(1).build());
        candidate.restart();
        candidate.raw().campaign();
        candidate.settle();
        Message vote = Messages.voted("n2", "n1", 4, true).toBuilder()
                .setIndex(2)
                .setLogTerm(3)
                .setKnownCommit(2)
                .setKnownCommitTerm(2)
                .build();
        candidate.raw().step(vote);
        assertThat(candidate.raw().role()).isEqualTo(RaftRole.CANDIDATE);
        assertThat(candidate.raw().takeOtherHistories()).isEmpty();
        candidate
                .raw()
                .step(vote.toBuilder().setFrom("n3").setKnownCommitTerm(3).build());
        assertThat(candidate.raw().role()).isEqualTo(RaftRole.LEADER);
    }

    /** Both have committed entry 3, and it depends on who leads next which one counts. */
    @Test
    void anElectionShowsTwoHistoriesAndNotWhoIsKeptApart() {
        TestNode candidate = new TestNode("n1", PaperNodes.THREE, config -> config.preVote(false));
        candidate.log().append(entries(1, 1, 1, 2));
        candidate.log().hardState(HardState.newBuilder().setTerm(2).setCommit(3).build());
        candidate.restart();
        candidate.raw().campaign();
        candidate.settle();
        Message refusal = Messages.voted("n2", "n1", candidate.raw().term(), false).toBuilder()
                .setKnownCommit(3)
                .setKnownCommitTerm(1)
                .build();
        candidate.raw().step(refusal);
        assertThat(candidate.raw().takeOtherHistories())
                .containsExactly(new OtherHistory("n2", 3, OtherHistory.Side.NEITHER));
    }

    /** A disk that was put back may have forgotten its vote, and elect another one in the same term. */
    @Test
    void theSecondLeaderOfATermIsNotFollowed() {
        TestNode follower = follower();
        follower.raw().step(heartbeat("n2", "n1", 3, 0));
        assertThat(follower.raw().step(append("n3", "n1", 3, after(3, 2), 3, 3)))
                .isEqualTo(StepOutcome.REFUSED);
        assertThat(follower.raw().lastIndex()).isEqualTo(3);
    }

    @Test
    void leadersOfOneTermAreToldApartByTheirMarks() {
        TermStarts terms = new TermStarts();
        terms.append(1, marked(5, 2, 77));
        assertThat(terms.at(4)).isNull();
        TermStart start = Objects.requireNonNull(terms.at(9));
        assertThat(TermStarts.areOfTwoLeaders(start, 2, 78)).isTrue();
        assertThat(TermStarts.areOfTwoLeaders(start, 2, 77)).isFalse();
        assertThat(TermStarts.areOfTwoLeaders(start, 2, 0))
                .as("one of an earlier version")
                .isFalse();
        terms.append(1, Messages.entry(5, 1));
        assertThat(terms.at(9)).as("it was replaced").isNull();
    }

    @Test
    void theOldestTermsAreForgotten() {
        TermStarts terms = new TermStarts();
        for (long term = 1; term <= TermStarts.MAX_TERMS + 5; term++) {
            terms.append(term - 1, marked(term, term, term));
        }
        assertThat(terms.all()).hasSize(TermStarts.MAX_TERMS);
        assertThat(terms.at(5)).isNull();
        assertThat(terms.at(6)).isNotNull();
    }

    private static Entry marked(long index, long term, long mark) {
        return Entry.newBuilder()
                .setIndex(index)
                .setTerm(term)
                .setData(TermStarts.marked(mark))
                .build();
    }
}
