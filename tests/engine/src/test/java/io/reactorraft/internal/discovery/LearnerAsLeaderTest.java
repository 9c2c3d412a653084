package io.reactorraft.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.RaftException;
import io.reactorraft.internal.discovery.Deployment.Pod;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** In a group that manages itself, leadership can be handed to a learner. */
class LearnerAsLeaderTest {
    private static final Duration A_WHILE = Duration.ofSeconds(5);

    private final Deployment deployment = new Deployment();

    @ParameterizedTest
    @Tag("slow")
    @CsvSource({"2, 5, 1", "4, 5, 3", "6, 5, 5", "6, 3, 3"})
    void theLearnerLeadsAndTheGroupEndsWithAsManyVotersAsBefore(int members, int maxVoters, int voters) {
        deployment.maxVoters = maxVoters;
        List<Pod> all = deployment.bootstrap(members);
        for (boolean asksItself : List.of(false, true)) {
            Pod learner = learner();
            Pod asker = asksItself ? learner : deployment.leader();
            deployment.await(asker.node.transferLeadership(learner.node.id()));
            deployment.pass(A_WHILE);

            assertThat(deployment.leader()).isSameAs(learner);
            assertThat(all).allMatch(pod -> Deployment.voters(pod) == voters && pod.groups.size() == 1);
            deployment.await(asker.node.propose("word"));
        }
    }

    /** With two members, a vote for the dead learner would end the group. */
    @ParameterizedTest
    @CsvSource({"2, 0", "2, 3000", "4, 0", "4, 3000"})
    void aDeadLearnerCostsTheGroupNothing(int members, long deadForMillis) {
        deployment.bootstrap(members);
        Pod learner = learner();
        learner.kill();
        deployment.pass(Duration.ofMillis(deadForMillis));

        assertTransferFails(learner);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 4})
    void aLearnerThatAppliesNothingDoesNotLead(int members) {
        deployment.bootstrap(members);
        Pod learner = learner();
        learner.state.isBroken = true;
        deployment.await(deployment.leader().node.propose("word"));
        deployment.pass(Duration.ofSeconds(1));

        assertTransferFails(learner);
    }

    @Test
    void aLearnerThatCatchesUpTooLateDoesNotTakeOverAfterwards() {
        deployment.bootstrap(4);
        Pod leader = deployment.leader();
        Pod learner = learner();
        deployment.isolate(learner);
        deployment.await(leader.node.propose("missed"));
        assertThat(deployment.outcome(leader.node.transferLeadership(learner.node.id())))
                .isCompletedExceptionally();
        deployment.heal();
        deployment.awaitGroup(deployment.pods);
        deployment.pass(A_WHILE);

        assertThat(learner.state.words).containsExactly("missed");
        assertThat(deployment.leader()).isSameAs(leader);
        assertThat(learner()).isSameAs(learner);
    }

    private void assertTransferFails(Pod learner) {
        Pod leader = deployment.leader();
        long voters = Deployment.voters(leader);
        long term = leader.node.status().leadership().term();
        assertThatThrownBy(() -> deployment.await(leader.node.transferLeadership(learner.node.id())))
                .hasCauseInstanceOf(RaftException.class);
        deployment.pass(A_WHILE);

        assertThat(leader.leads()).isTrue();
        assertThat(leader.node.status().leadership().term()).isEqualTo(term);
        assertThat(Deployment.voters(leader)).isEqualTo(voters);
        deployment.await(leader.node.propose("still works"));
    }

    private Pod learner() {
        return deployment.pods.stream()
                .filter(pod -> pod.node.membership().members().stream()
                        .anyMatch(member -> member.learner() && member.id().equals(pod.node.id())))
                .findFirst()
                .orElseThrow();
    }
}
