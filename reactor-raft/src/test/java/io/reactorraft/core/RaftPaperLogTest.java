package io.reactorraft.core;

import static io.reactorraft.core.Messages.acknowledge;
import static io.reactorraft.core.Messages.after;
import static io.reactorraft.core.Messages.append;
import static io.reactorraft.core.Messages.entries;
import static io.reactorraft.core.Messages.only;
import static io.reactorraft.core.Messages.single;
import static io.reactorraft.core.Messages.vote;
import static io.reactorraft.core.PaperNodes.THREE;
import static io.reactorraft.core.PaperNodes.leader;
import static io.reactorraft.core.PaperNodes.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.proto.Entry;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** As {@link RaftPaperTest}: the sentences on the log, on safety, and on what must be durable. */
class RaftPaperLogTest {

    // ----------------------------------------------------------------------------------------- 5.3 Log replication

    /** §5.3: a proposal becomes an entry of the leader's log, and goes to all followers at once. */
    @Test
    void aBatchOfProposalsIsOneMessageToEachFollower() {
        TestNode leader = leader(3);
        leader.settle();
        leader.raw().step(acknowledge("n2", "n1", 1, 1));
        leader.raw().step(acknowledge("n3", "n1", 1, 1));
        leader.settle();
        leader.propose("a", "b", "c");
        List<Message> appends = only(leader.settle(), MessageType.MSG_APPEND);
        assertThat(appends).extracting(Message::getTo).containsExactly("n2", "n3");
        assertThat(appends).allSatisfy(append -> {
            assertThat(append.getIndex()).isEqualTo(1);
            assertThat(append.getLogTerm()).isEqualTo(1);
            assertThat(append.getEntriesList()).extracting(Entry::getIndex).containsExactly(2L, 3L, 4L);
        });
    }

    /** §5.3: the leader commits an entry with the acknowledgement that completes a majority, and not earlier. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7})
    void anEntryOnAMajorityIsCommitted(int members) {
        TestNode leader = leader(members);
        for (int holders = 1; holders <= members; holders++) {
            if (holders > 1) {
                leader.raw().step(acknowledge("n" + holders, "n1", 1, 1));
            }
            leader.settle();
            assertThat(leader.raw().commitIndex())
                    .as("with %s holders", holders)
                    .isEqualTo(2 * holders > members ? 1 : 0);
        }
    }

    /** The leader is one of the majority only when its own disk has the entry. */
    @Test
    void theLeadersOwnEntryCountsOnceItIsDurable() {
        TestNode leader = leader(3);
        leader.raw().step(acknowledge("n2", "n1", 1, 1));
        assertThat(leader.raw().commitIndex()).as("n2 alone").isZero();
        leader.settle();
        assertThat(leader.raw().commitIndex()).isEqualTo(1);
    }

    /** §5.3: a commit covers all entries before it, whichever leader has appended them. */
    @Test
    void earlierEntriesAreCommittedWithTheLeadersOwnEntry() {
        TestNode leader = leader(3, 1, 2);
        leader.settle();
        leader.raw().step(acknowledge("n2", "n1", 3, 3));
        leader.settle();
        assertThat(leader.raw().commitIndex()).isEqualTo(3);
        assertThat(leader.applied()).extracting(Entry::getTerm).containsExactly(1L, 2L, 3L);
    }

    /** §5.3: a follower applies entries in order, once it hears that they are committed. */
    @Test
    void aFollowerAppliesWhatItsLeaderHasCommitted() {
        TestNode follower = node(3);
        follower.raw().step(append("n2", "n1", 1, after(0, 0), 0, 1, 1, 1));
        follower.settle();
        assertThat(follower.applied()).isEmpty();
        follower.raw().step(append("n2", "n1", 1, after(3, 1), 2));
        follower.settle();
        assertThat(follower.applied()).isEqualTo(entries(1, 1, 1));
    }

    /** Figure 2: an append commits no entry after its own last one, since later entries were not compared. */
    @Test
    void aFollowerCommitsNoFurtherThanTheMessageReaches() {
        TestNode follower = node(3, 1, 1, 1, 1);
        follower.raw().step(append("n2", "n1", 2, after(1, 1), 4, 1));
        assertThat(follower.raw().commitIndex()).isEqualTo(2);
        assertThat(follower.raw().lastIndex())
                .as("nothing conflicts, nothing goes")
                .isEqualTo(4);
        assertThat(single(follower.settle(), MessageType.MSG_APPEND_RESPONSE, "n2")
                        .getIndex())
                .as("only what was compared is acknowledged")
                .isEqualTo(2);
    }

    /** §5.3: a follower takes an append only after an entry that it has, with that very term. */
    @Test
    void anAppendBehindAnEntryThatIsNotThereIsRefused() {
        long[] terms = {1, 1, 3, 4};
        for (int index = 1; index <= terms.length + 2; index++) {
            for (long term = 1; term <= 5; term++) {
                TestNode follower = node(3, terms);
                follower.raw().step(append("n2", "n1", 5, after(index, term), 0));
                Message answer = single(follower.settle(), MessageType.MSG_APPEND_RESPONSE, "n2");
                boolean isThere = index <= terms.length && terms[index - 1] == term;
                assertThat(answer.getReject())
                        .as("after entry %s of term %s", index, term)
                        .isEqualTo(!isThere);
                assertThat(answer.getIndex()).isEqualTo(index);
            }
        }
    }

    /** Figure 2: a follower cuts its log at the first entry that differs from the leader's, and nowhere else. So a late append takes nothing. */
    @Test
    void aConflictingSuffixIsReplaced() {
        long[] own = {1, 1, 2, 2, 2};
        for (int shared = 0; shared <= own.length; shared++) {
            long[] leaders = Arrays.copyOf(own, shared + 2);
            Arrays.fill(leaders, shared, leaders.length, 3);
            for (int previous = 0; previous <= shared; previous++) {
                for (int last = previous; last <= leaders.length; last++) {
                    TestNode follower = node(3, own);
                    long[] place = after(previous, previous == 0 ? 0 : leaders[previous - 1]);
                    follower.raw().step(append("n2", "n1", 3, place, 0, Arrays.copyOfRange(leaders, previous, last)));
                    follower.settle();
                    assertThat(follower.log().all())
                            .as("%s entries are shared, and those after %s up to %s are sent", shared, previous, last)
                            .isEqualTo(Messages.entries(1, last > shared ? Arrays.copyOf(leaders, last) : own));
                }
            }
        }
    }

    /** What was compacted matches every leader's log. What is behind the message may not: it says nothing of that. */
    @Test
    void anAppendBelowTheCommitIndexIsAnsweredWithItsOwnEnd() {
        TestNode follower = node(3);
        follower.raw().step(append("n2", "n1", 1, after(0, 0), 3, 1, 1, 1));
        follower.settle();
        follower.log().compact(2, follower.members());
        for (long previous = 0; previous < 3; previous++) {
            follower.raw().step(append("n2", "n1", 1, after(previous, previous == 0 ? 0 : 1), 3, 1));
            Message response = single(follower.settle(), MessageType.MSG_APPEND_RESPONSE, "n2");
            assertThat(response.getReject()).isFalse();
            assertThat(response.getIndex()).isEqualTo(previous + 1);
        }
        assertThat(follower.raw().lastIndex()).isEqualTo(3);
    }

    private static long[] terms(String list) {
        return Arrays.stream(list.split(" ")).mapToLong(Long::parseLong).toArray();
    }

    /** Figure 7: whatever the followers' logs look like, the leader makes them like its own. */
    @ParameterizedTest
    @CsvSource({
        "a, '1 1 1 4 4 5 5 6 6'",
        "b, '1 1 1 4'",
        "c, '1 1 1 4 4 5 5 6 6 6 6'",
        "d, '1 1 1 4 4 5 5 6 6 6 7 7'",
        "e, '1 1 1 4 4 4 4'",
        "f, '1 1 1 2 2 2 3 3 3 3 3'"
    })
    void theLeaderMakesEveryLogOfFigure7LikeItsOwn(String name, String followerTerms) {
        Cluster cluster = Cluster.of(3, config -> config.preVote(false).checkQuorum(false));
        long[] leaderTerms = terms("1 1 1 4 4 5 5 6 6 6");
        preload(cluster.node(1), leaderTerms);
        preload(cluster.node(2), terms(followerTerms));
        preload(cluster.node(3), leaderTerms);
        cluster.lose(message -> message.getFrom().equals("n2") && message.getType() == MessageType.MSG_VOTE_RESPONSE);
        TestNode leader = cluster.elect(1);
        cluster.heal();
        leader.propose("new");
        cluster.settle();
        assertThat(cluster.node(2).log().all())
                .as(name)
                .isEqualTo(leader.log().all())
                .hasSize(12);
        assertThat(cluster.node(2).raw().commitIndex()).isEqualTo(12);
    }

    private static void preload(TestNode node, long[] terms) {
        node.log().append(entries(1, terms));
        node.log().hardState(HardState.newBuilder().setTerm(7).build());
        node.restart();
    }

    /** §5.3: with hints, the search for the common entry costs at most one refusal for each term. */
    @Test
    void aLongDivergenceIsFoundInOneRoundForEachTerm() {
        Cluster cluster = Cluster.of(3, config -> config.preVote(false).checkQuorum(false));
        long[] shared = new long[50];
        Arrays.fill(shared, 1);
        long[] ours = Arrays.copyOf(shared, 250);
        Arrays.fill(ours, 50, 250, 5);
        long[] theirs = Arrays.copyOf(shared, 150);
        Arrays.fill(theirs, 50, 150, 3);
        preload(cluster.node(1), ours);
        preload(cluster.node(2), theirs);
        preload(cluster.node(3), ours);
        int[] rejections = {0};
        cluster.lose(message -> {
            rejections[0] += message.getType() == MessageType.MSG_APPEND_RESPONSE && message.getReject() ? 1 : 0;
            return false;
        });
        cluster.elect(1);
        assertThat(cluster.node(2).log().all()).hasSize(251);
        assertThat(rejections[0]).isBetween(1, 3);
    }

    /** §5.3: the leader never gives up on a follower that lacks entries. */
    @Test
    void whatWasLostIsSentAgain() {
        Cluster cluster = Cluster.of(3);
        TestNode leader = cluster.elect(1);
        cluster.lose(message -> message.getTo().equals("n3"));
        leader.propose("a");
        leader.propose("b");
        cluster.settle();
        cluster.heal();
        for (int i = 0; i < 5; i++) {
            cluster.tick();
        }
        assertThat(cluster.node(3).commands()).containsExactly("a", "b");
    }

    // -------------------------------------------------------------------------------------------------- 5.4 Safety

    /** §5.4.1: a candidate whose log is behind the voter's log gets no vote. */
    @ParameterizedTest
    @CsvSource({
        "2, 2, true", // the same
        "3, 2, true", // longer
        "1, 2, false", // shorter
        "1, 3, true", // of a later term
        "9, 1, false" // long, but of an earlier term
    })
    void onlyACandidateThatIsUpToDateGetsAVote(long lastIndex, long lastTerm, boolean granted) {
        TestNode voter = node(3, 1, 2);
        voter.raw().step(vote("n2", "n1", 4, lastIndex, lastTerm));
        Message response = single(voter.settle(), MessageType.MSG_VOTE_RESPONSE, "n2");
        assertThat(response.getReject()).isEqualTo(!granted);
        assertThat(voter.log().hardState().getVote()).isEqualTo(granted ? "n2" : "");
        assertThat(voter.raw().term()).as("the term is adopted either way").isEqualTo(4);
    }

    /** §5.4.2, figure 8: even copies on all members do not commit an entry of an earlier term. */
    @Test
    void entriesOfEarlierTermsAreNotCommittedByCounting() {
        TestNode leader = leader(5, 2, 2, 4, 7);
        leader.settle();
        long own = leader.raw().lastIndex();
        for (long index = 1; index <= own; index++) {
            for (int follower = 2; follower <= 5; follower++) {
                leader.raw().step(acknowledge("n" + follower, "n1", leader.raw().term(), index));
            }
            assertThat(leader.raw().commitIndex())
                    .as("all have entry %s", index)
                    .isEqualTo(index == own ? own : 0);
        }
    }

    // ------------------------------------------------------------------------------ figure 2, Persistent state; §8

    /** Figure 2: term, vote and entries are on the disk before an answer vouches for them. */
    @Test
    void nothingIsPromisedBeforeItIsDurable() {
        TestNode node = new TestNode("n1", THREE, config -> config.preVote(false));
        node.raw().step(vote("n2", "n1", 1, 0, 0));
        List<Message> sent = new ArrayList<>();
        node.takeReady(sent);
        assertThat(sent).as("before the vote is durable").isEmpty();
        node.doAppendWork(sent);
        assertThat(node.log().hardState().getVote()).isEqualTo("n2");
        assertThat(sent).extracting(Message::getType).containsExactly(MessageType.MSG_VOTE_RESPONSE);

        sent.clear();
        node.raw().step(append("n2", "n1", 1, after(0, 0), 0, 1));
        node.takeReady(sent);
        assertThat(sent).as("before the entry is durable").isEmpty();
        node.doAppendWork(sent);
        assertThat(node.log().lastIndex()).isEqualTo(1);
        assertThat(sent).extracting(Message::getType).containsExactly(MessageType.MSG_APPEND_RESPONSE);
    }

    /** A candidate's own vote is a promise like any other. */
    @Test
    void aCandidateCountsItsOwnVoteOnceItIsDurable() {
        TestNode node = new TestNode("n1", List.of("n1"), config -> config.preVote(false));
        node.raw().campaign();
        List<Message> sent = new ArrayList<>();
        node.takeReady(sent);
        assertThat(node.raw().role()).isEqualTo(RaftRole.CANDIDATE);
        node.doAppendWork(sent);
        assertThat(node.raw().role()).isEqualTo(RaftRole.LEADER);
    }

    /** §8: a leader begins its term with an entry that does nothing. */
    @Test
    void aNewLeaderAppendsAnEmptyEntryOfItsTerm() {
        TestNode leader = leader(3, 1, 2);
        Message append = only(leader.settle(), MessageType.MSG_APPEND).get(0);
        assertThat(append.getIndex()).isEqualTo(2);
        assertThat(append.getEntriesList()).singleElement().satisfies(entry -> {
            assertThat(entry.getTerm()).isEqualTo(3);
            assertThat(entry.getData().isEmpty()).isTrue();
        });
    }
}
