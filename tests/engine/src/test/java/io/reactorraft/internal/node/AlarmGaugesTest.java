package io.reactorraft.internal.node;

import static io.reactorraft.ClusterSteps.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.VirtualCluster;
import io.reactorraft.spi.Metric;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class AlarmGaugesTest {

    @Test
    void aMemberThatIsBehindShowsInTheMetricsOfItsLeaderUntilItCatchesUp() {
        VirtualCluster cluster = new VirtualCluster(94, 3).started();
        cluster.pass(Duration.ofSeconds(1));
        String stuck = cluster.follower();
        cluster.log(stuck).stall();
        write(cluster, cluster.leader(), 0, 3);
        String leader = cluster.leader();
        cluster.pass(Duration.ofSeconds(40));
        assertThat(cluster.measured(leader, Metric.MEMBER_BEHIND, null)).isOne();
        assertThat(cluster.measured(leader, Metric.NO_ROOM_FOR_COPY, null)).isZero();

        cluster.log(stuck).recover();
        cluster.pass(Duration.ofSeconds(10));
        assertThat(cluster.measured(leader, Metric.MEMBER_BEHIND, null)).isZero();
    }
}
