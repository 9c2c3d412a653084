package io.reactorraft.internal.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftNode;
import io.reactorraft.RaftStatus;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The status says whose log is the most complete, which the current term does not. */
class LastEntryTest {
    private static final Duration A_WHILE = Duration.ofSeconds(20);

    @Test
    void aMemberThatMissedWritesHasTheCurrentTermButNotTheLastEntry() {
        VirtualCluster cluster = new VirtualCluster(1, 5).started();
        String lagging = cluster.leader();
        long firstTerm = cluster.node(lagging).status().leadership().term();
        cluster.pass(A_WHILE);
        cluster.kill(lagging);
        cluster.pass(A_WHILE);
        String complete = cluster.follower();
        Told.of(cluster.node(complete).propose("a write"));
        cluster.pass(A_WHILE);
        cluster.nodes.keySet().stream()
                .filter(id -> !id.equals(complete) && !id.equals(lagging))
                .toList()
                .forEach(cluster::kill);

        RaftNode<String, Long> survivor = cluster.start(lagging);
        cluster.pass(A_WHILE);

        RaftStatus behind = survivor.status();
        RaftStatus ahead = cluster.node(complete).status();
        assertThat(behind.leadership().term()).isEqualTo(ahead.leadership().term());
        assertThat(behind.lastTerm()).isEqualTo(firstTerm);
        assertThat(ahead.lastTerm()).isGreaterThan(firstTerm);

        Told.of(survivor.stop());
        cluster.pass(A_WHILE);
        assertThat(survivor.status().lastTerm()).as("after the end").isEqualTo(firstTerm);
    }
}
