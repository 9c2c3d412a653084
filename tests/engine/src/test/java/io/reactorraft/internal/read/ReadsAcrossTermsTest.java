package io.reactorraft.internal.read;

import static io.reactorraft.ClusterSteps.others;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Whole nodes on virtual time, of which one has asked its leader about a read when the term ends. */
class ReadsAcrossTermsTest {
    private static final Duration MOMENT = Duration.ofMillis(200);

    @Test
    void aReadIsAskedAgainAtOnceIfTheSameLeaderIsElectedAgain() {
        VirtualCluster cluster = new VirtualCluster(1, 3).started();
        cluster.pass(Duration.ofSeconds(3));
        String leader = cluster.leader();
        String follower = others(cluster, leader).get(0);
        long term = cluster.node(leader).status().leadership().term();
        cluster.network.lose(message -> message.getType() == MessageType.MSG_READ_INDEX);
        Told<Integer> read = Told.of(cluster.node(follower).read(() -> 1));
        cluster.pass(MOMENT);
        assertThat(read.done()).isFalse();

        // The follower misses the election, so it never sees a time without this leader.
        cluster.network.lose(message -> message.getTo().equals(follower) && message.getType() == MessageType.MSG_VOTE);
        cluster.network.deliver(Message.newBuilder()
                .setType(MessageType.MSG_TIMEOUT_NOW)
                .setFrom(follower)
                .setTo(leader)
                .setTerm(term + 1)
                .build());
        cluster.pass(MOMENT);

        assertThat(cluster.leader()).isEqualTo(leader);
        assertThat(cluster.node(leader).status().leadership().term()).isGreaterThan(term);
        assertThat(read.done() && !read.failed()).isTrue();
    }
}
