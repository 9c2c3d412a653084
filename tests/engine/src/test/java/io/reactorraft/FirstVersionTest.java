package io.reactorraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.VirtualCluster.Journal;
import io.reactorraft.internal.state.Machines;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A new group begins a part in its first version, and a group that had an older member keeps its rollback. */
class FirstVersionTest {
    private static final List<String> ALL = List.of("n1", "n2", "n3");
    private static final Duration A_WHILE = Duration.ofSeconds(10);

    private final VirtualCluster cluster = new VirtualCluster(1, 3);
    private int wanted = 2;

    @ParameterizedTest
    @CsvSource({"n1, 2", "n3, 2", "n1, 5", "n3, 5"})
    void aMajorityIsEnoughEvenIfAMemberFailsRightAfterTheBootstrap(String failing, int wantedVersion) {
        wanted = wantedVersion;
        cluster.network.askPeers();
        ALL.forEach(id -> start(id, 5));
        while (ALL.stream().anyMatch(id -> cluster.node(id).status().lastIndex() == 0)) {
            cluster.pass(Duration.ofMillis(1));
        }
        assertThat(cluster.node("n2").status().parts()).noneMatch(part -> part.version() > 0);

        cluster.kill(failing);

        assertThat(versionAfterAWhile()).isEqualTo(5);
    }

    @Test
    void aGroupThatBeganWithAnOlderMemberStaysAtTheWantedVersion() {
        cluster.network.askPeers();
        ALL.forEach(id -> start(id, id.equals("n3") ? 3 : 5));
        assertThat(versionAfterAWhile()).isEqualTo(2);

        Told.of(cluster.node("n3").stop()).after(cluster);
        assertThat(versionAfterAWhile()).isEqualTo(2);
        start("n3", 5);

        assertThat(versionAfterAWhile()).isEqualTo(2);
    }

    private int versionAfterAWhile() {
        cluster.pass(A_WHILE);
        return cluster.node("n2").status().parts().get(0).version();
    }

    private void start(String id, int latest) {
        Journal part = new Journal(id) {
            @Override
            public int version() {
                return latest;
            }

            @Override
            public int wantedVersion() {
                return wanted;
            }

            @Override
            public int firstVersion() {
                return latest == 5 ? 5 : 1;
            }
        };
        RaftNode<String, Long> node = cluster.create(id, new Machines<>(new Journal(id), Map.of("part", part)));
        cluster.nodes.put(id, node);
        Told.of(node.start());
    }
}
