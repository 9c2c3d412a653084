package io.reactorraft.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A whole cluster in memory. */
class ClusterTest {

    @Test
    void threeNodesElectALeaderAndCommit() {
        Cluster cluster = Cluster.of(3);
        TestNode leader = cluster.elect(1);

        assertThat(leader.propose("a", "b")).isEqualTo(StepOutcome.TAKEN);
        cluster.settle();

        assertThat(cluster.nodes()).allSatisfy(node -> {
            assertThat(node.commands()).containsExactly("a", "b");
            assertThat(node.raw().leaderId()).isEqualTo("n1");
            assertThat(node.raw().appliedIndex()).isEqualTo(3);
        });
    }
}
