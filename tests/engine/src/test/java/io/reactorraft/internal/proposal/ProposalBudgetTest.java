package io.reactorraft.internal.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Applied;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class ProposalBudgetTest {

    @Test
    void overTheCountItRefusesAndRoomComesBack() {
        ProposalBudget budget = new ProposalBudget(RaftConfig.defaults().withMaxPendingProposals(2), null);
        assertThat(budget.reserve(1, 1)).isNull();
        assertThat(budget.reserve(1, 1)).isNull();
        assertThat(budget.reserve(1, 1)).hasMessageContaining("maxPendingProposals=2");
        budget.release(1, 1);
        assertThat(budget.reserve(1, 1)).isNull();
        assertThat(budget.count()).isEqualTo(2);
    }

    @Test
    void overTheBytesItRefusesAndSaysWhenToComeBack() {
        ProposalBudget budget = new ProposalBudget(
                RaftConfig.defaults().withMaxProposalBytes(100).withMaxPendingBytes(100), null);
        assertThat(budget.reserve(1, 60)).isNull();
        RaftException.Overloaded refused = Objects.requireNonNull(budget.reserve(1, 60));
        assertThat(refused).hasMessageContaining("maxPendingBytes=100");
        assertThat(refused.retryAfter()).isEqualTo(RaftConfig.defaults().heartbeatInterval());
        assertThat(RaftException.retryable(refused)).isTrue();
        assertThat(budget.reserve(1, 40)).isNull();
    }

    @Test
    void theLargestLimitOfBytesIsNoLimit() {
        VirtualCluster cluster = new VirtualCluster(1, 3)
                .config(RaftConfig.defaults().withMaxPendingBytes(Long.MAX_VALUE))
                .started();

        Told<Applied<Long>> written = Told.of(cluster.node(cluster.leader()).propose("one"));

        assertThat(written.after(cluster).value().index()).isPositive();
    }

    @Test
    void aFollowerCatchesUpThoughAFullAppendWouldBeTooLargeForTheTransport() {
        VirtualCluster cluster = new VirtualCluster(1, 3);
        cluster.network.carryAtMost(2_000);
        String follower = cluster.started().follower();
        cluster.kill(follower);
        for (int i = 0; i < 50; i++) {
            Told.of(cluster.node(cluster.leader()).propose("x".repeat(100)))
                    .after(cluster)
                    .value();
        }

        cluster.start(follower);
        cluster.pass(Duration.ofSeconds(5));

        assertThat(cluster.applied(follower)).hasSize(50);
    }

    @Test
    void whatWaitsAtTheLeaderForItsOwnSubscribersKeepsNoOtherMemberFromWriting() {
        VirtualCluster cluster = new VirtualCluster(155, 3)
                .config(RaftConfig.defaults().withMaxPendingProposals(2))
                .started();
        cluster.pass(Duration.ofSeconds(1));
        RaftNode<String, Long> leader = cluster.node(cluster.leader());
        RaftNode<String, Long> follower = cluster.node(cluster.follower());
        Told<Applied<Long>> handedOver = Told.of(follower.propose("handed over"));
        Told<Applied<Long>> one = Told.of(leader.propose("one"));
        Told<Applied<Long>> two = Told.of(leader.propose("two"));
        Told<Applied<Long>> three = Told.of(leader.propose("three"));
        cluster.pass(Duration.ofSeconds(1));
        assertThat(one.value()).isNotNull();
        assertThat(two.value()).isNotNull();
        assertThat(three.error()).isInstanceOf(RaftException.Overloaded.class);
        assertThat(handedOver.value()).isNotNull();
    }
}
