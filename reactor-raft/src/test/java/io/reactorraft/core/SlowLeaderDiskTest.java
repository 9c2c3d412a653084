package io.reactorraft.core;

import static io.reactorraft.core.Cluster.change;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.proto.ConfChangeTransition;
import io.reactorraft.proto.ConfChangeType;
import io.reactorraft.proto.ConfChangeV2;
import io.reactorraft.proto.ConfState;
import io.reactorraft.proto.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The voters change from n1, n2 and n3 to n3 and n4, while the disk of the leader n3 hangs. The followers apply the joint configuration.
 * The leader cannot apply it, and commits a command by the old voters. Neither of the new voters has that command on its disk.
 */
class SlowLeaderDiskTest {
    private static final List<String> ALL = List.of("n1", "n2", "n3", "n4");
    private static final String COMMAND = "committed by the old voters";

    private final Cluster cluster = Cluster.of(0);
    private TestNode leader;

    @BeforeEach
    void commitByTheOldVoters() {
        ConfState members = ConfState.newBuilder()
                .addAllVoters(List.of("n1", "n2", "n3"))
                .addLearners("n4")
                .build();
        // Without pre-vote and check-quorum, only the logs and the quorums decide an election.
        ALL.forEach(id -> cluster.replace(
                new TestNode(id, members, 1, config -> config.preVote(false).checkQuorum(false))));
        leader = cluster.elect(3);

        leader.raw()
                .proposeConfChange(ConfChangeV2.newBuilder()
                        .setTransition(ConfChangeTransition.TRANSITION_JOINT_IMPLICIT)
                        .addChanges(change(ConfChangeType.ADD_VOTER, "n4"))
                        .addChanges(change(ConfChangeType.REMOVE_NODE, "n1"))
                        .addChanges(change(ConfChangeType.REMOVE_NODE, "n2"))
                        .build());
        settleWithoutTheLeadersDisk(ALL);
        leader.propose(COMMAND);
        settleWithoutTheLeadersDisk(List.of("n1", "n2", "n3"));
    }

    @Test
    void followersWithTheJointConfigurationApplyWhatOnlyTheOldVotersHold() {
        long index = leader.raw().commitIndex();

        assertThat(leader.members().getVotersOutgoingList()).isEmpty();
        assertThat(cluster.node(2).members().getVotersOutgoingList()).containsExactly("n1", "n2", "n3");
        assertThat(cluster.node(4).members().getVotersList()).containsExactly("n3", "n4");
        assertThat(cluster.node(2).commands()).containsExactly(COMMAND);
        assertThat(leader.log().lastIndex()).isLessThan(index);
        assertThat(cluster.node(4).log().lastIndex()).isLessThan(index);
    }

    /** Each subset of the members. */
    static Stream<List<String>> partitions() {
        return IntStream.range(1, 1 << ALL.size())
                .mapToObj(bits -> ALL.stream()
                        .filter(id -> (bits >> ALL.indexOf(id) & 1) == 1)
                        .toList());
    }

    @ParameterizedTest
    @MethodSource("partitions")
    void afterTheLeadersCrashNoMemberThatLacksTheCommandWinsAnElection(List<String> together) {
        leader.restart();
        cluster.lose(message -> !together.contains(message.getFrom()) || !together.contains(message.getTo()));

        for (String id : List.of("n3", "n4", "n3", "n4")) {
            long term = cluster.node(id).raw().term();
            cluster.node(id).raw().campaign();
            cluster.settle();
            assertThat(cluster.node(id).raw().term()).as("the term of %s", id).isGreaterThan(term);
            assertThat(cluster.node(id).raw().role()).as("the role of %s", id).isNotEqualTo(RaftRole.LEADER);
        }
    }

    @Test
    void afterTheLeadersCrashTheNewVotersGetTheCommandBeforeTheyAreAlone() {
        leader.restart();

        cluster.node(1).raw().campaign();
        cluster.settle();

        for (TestNode voter : List.of(cluster.node(3), cluster.node(4))) {
            assertThat(voter.members().getVotersList()).containsExactly("n3", "n4");
            assertThat(voter.members().getVotersOutgoingList()).isEmpty();
            assertThat(voter.commands()).containsExactly(COMMAND);
        }
    }

    /** Delivers messages among these members until none is left. The leader's writes stay in its queue. */
    private void settleWithoutTheLeadersDisk(List<String> reachable) {
        List<Message> sent = new ArrayList<>();
        do {
            sent.clear();
            while (leader.raw().hasReady()) {
                leader.takeReady(sent);
            }
            reachable.stream()
                    .filter(id -> !id.equals(leader.id()))
                    .forEach(id -> sent.addAll(cluster.node(id).settle()));
            sent.stream()
                    .filter(message -> reachable.contains(message.getTo()))
                    .forEach(message -> cluster.node(message.getTo()).raw().step(message));
        } while (!sent.isEmpty());
    }
}
