package io.reactorraft.internal.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class EvictionTest {
    private final VirtualCluster cluster = new VirtualCluster(93, 3).started();
    private final String leader = cluster.leader();

    @Test
    void eachLogHearsWhatIsApplied() {
        write(3 * Eviction.ENTRIES);

        cluster.nodes.forEach((id, node) -> {
            long applied = node.status().appliedIndex();
            assertThat(cluster.log(id).evicted()).as(id).isBetween(applied - 2 * Eviction.ENTRIES, applied);
        });
    }

    @Test
    void aLeaderKeepsWhatAFollowerLacks() {
        write(10);
        String late = cluster.follower();
        cluster.network.isolate(late);

        write(3 * Eviction.ENTRIES);

        assertThat(cluster.log(leader).evicted()).isEqualTo(cluster.log(late).lastIndex());
    }

    private void write(int count) {
        for (int i = 0; i < count; i++) {
            var _ = Told.of(cluster.node(leader).propose("command"));
            cluster.pass(Duration.ofMillis(1));
        }
        cluster.pass(Duration.ofMillis(50));
    }
}
