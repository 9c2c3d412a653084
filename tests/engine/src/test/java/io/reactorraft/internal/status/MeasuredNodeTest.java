package io.reactorraft.internal.status;

import static io.reactorraft.ClusterSteps.third;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftException;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import io.reactorraft.spi.Metric;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** What nodes measure, where it would mislead whoever looks at it. */
class MeasuredNodeTest {

    private static final Duration SECOND = Duration.ofSeconds(1);

    private final VirtualCluster cluster = new VirtualCluster(131, 3).started();

    @Test
    void aLeaderThatFailsDoesNotLookLikeOneForEver() {
        cluster.pass(SECOND);
        String leader = cluster.leader();
        assertThat(cluster.measured(leader, Metric.IS_LEADER, null)).isEqualTo(1);
        cluster.log(leader).breakDisk(new IllegalStateException("the disk is gone"));
        Told.of(cluster.node(leader).propose("lost"));
        cluster.pass(SECOND.multipliedBy(10));
        assertThat(cluster.machine(leader).failure()).isNotNull();
        assertThat(cluster.measured(leader, Metric.IS_LEADER, null)).isZero();
        assertThat(cluster.measured(leader, Metric.HAS_LEADER, null)).isZero();
        assertThat(cluster.measured(leader, Metric.PROPOSALS_PENDING, null)).isZero();
    }

    @Test
    void aFormerLeaderKnowsNothingOfItsPeersLag() {
        cluster.pass(SECOND);
        String leader = cluster.leader();
        String behind = cluster.follower();
        cluster.network.isolate(behind);
        Told.of(cluster.node(leader).propose("not there")).after(cluster).value();
        cluster.pass(SECOND);
        assertThat(cluster.measured(leader, Metric.PEER_LAG, behind)).isPositive();
        String next = third(cluster, leader, behind);
        Told.of(cluster.node(leader).transferLeadership(next));
        cluster.pass(SECOND);
        assertThat(cluster.leader()).isEqualTo(next);
        assertThat(cluster.measured(leader, Metric.PEER_LAG, behind)).isZero();
        assertThat(cluster.measured(next, Metric.PEER_LAG, behind)).isPositive();
    }

    @Test
    void anUnknownOutcomeCountsWhereItsCallerIs() {
        cluster.pass(SECOND);
        String leader = cluster.leader();
        String follower = cluster.follower();
        cluster.network.loseAnswers(leader, request -> {});
        assertThat(Told.of(cluster.node(follower).propose("answered in vain"))
                        .after(cluster)
                        .error())
                .isInstanceOf(RaftException.OutcomeUnknown.class);
        assertThat(cluster.measured(follower, Metric.PROPOSALS_UNKNOWN, null)).isEqualTo(1);
        assertThat(cluster.measured(leader, Metric.PROPOSALS_UNKNOWN, null)).isZero();
    }

    @Test
    void whatIsRefusedOnPurposeIsNotDropped() {
        cluster.pass(SECOND);
        String leader = cluster.leader();
        String full = cluster.follower();
        cluster.log(full).fill(true);
        cluster.pass(SECOND);
        cluster.network.deliver(Message.newBuilder()
                .setType(MessageType.MSG_TIMEOUT_NOW)
                .setGroupId("default")
                .setFrom(leader)
                .setTo(full)
                .setTerm(cluster.node(leader).status().leadership().term())
                .build());
        cluster.pass(SECOND);
        assertThat(cluster.leader()).isEqualTo(leader);
        assertThat(cluster.measured(full, Metric.INBOX_DROPPED, leader)).isZero();
    }
}
