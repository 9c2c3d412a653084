package io.reactorraft.internal.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.RaftNode;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.VirtualCluster.Journal;
import io.reactorraft.internal.state.Machines;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A skip discards a write, so a member that has a reason to believe that the write was acknowledged does not advise one. */
class HaltAdviceTest {
    private static final Duration A_WHILE = Duration.ofSeconds(5);

    @Test
    void aCommandThatCannotBeDecoded() {
        VirtualCluster cluster = new VirtualCluster(1, 1);
        RaftNode<String, Long> node = start(cluster, new Journal("n1") {
            @Override
            public Codec<String> commandCodec() {
                return Codec.of(Codec.utf8()::encode, bytes -> {
                    throw new IllegalArgumentException("too short");
                });
            }
        });

        Told.of(node.propose("cy")).after(cluster);

        assertAdvises(cluster, node, "Run the release that can read it");
    }

    @Test
    void aCommandThatTheReleaseBeforeHasApplied() {
        VirtualCluster cluster = new VirtualCluster(1, 1).started();
        Told.of(cluster.node("n1").propose("cy")).after(cluster).value();
        cluster.kill("n1");

        RaftNode<String, Long> node = start(cluster, new Journal("n1") {
            @Override
            public Long apply(Committed<String> entry) {
                throw new IllegalArgumentException("too short");
            }
        });

        assertAdvises(cluster, node, "this member is replaying the entry");
    }

    @Test
    void aCommandThatTheLeaderHasApplied() {
        VirtualCluster cluster = new VirtualCluster(1, 3);
        cluster.network.askPeers();
        cluster.started().pass(A_WHILE);
        String follower = cluster.follower();

        Told.of(cluster.node(cluster.leader()).propose("poison for " + follower))
                .after(cluster)
                .value();

        assertAdvises(cluster, cluster.node(follower), "a leader has applied the entry");
    }

    private static RaftNode<String, Long> start(VirtualCluster cluster, Journal program) {
        RaftNode<String, Long> node = cluster.create("n1", new Machines<>(program, Map.of()));
        Told.of(node.start());
        cluster.pass(A_WHILE);
        return node;
    }

    private static void assertAdvises(VirtualCluster cluster, RaftNode<String, Long> node, String advice) {
        cluster.pass(A_WHILE);
        assertThat(node.status().alarms())
                .filteredOn(alarm -> alarm.kind() == Alarm.Kind.APPLIER_HALTED)
                .singleElement()
                .satisfies(alarm -> assertThat(alarm.message()).contains(advice).doesNotContain("skip("));
        assertThat(Told.of(node.propose("next")).after(cluster).error())
                .hasMessageContaining(advice)
                .hasMessageNotContaining("skip(");
    }
}
