package io.reactorraft.ondisk;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftConfig;
import io.reactorraft.SnapshotMeta;
import io.reactorraft.Told;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spi.StartRefusedException.Kind;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/** When a node with a store copies its state, and for how long it keeps the copy. */
class ThinSnapshotsTest {
    @TempDir
    Path root;

    @Test
    void compactionWritesNoCopyOfTheState() {
        NodesOnDisk nodes = new NodesOnDisk(root, 3, NodesOnDisk.SHORT_LOG).started();
        nodes.write(0, 100);

        for (String id : nodes.ids) {
            assertThat(nodes.cluster.log(id).firstIndex()).isGreaterThan(50);
            assertThat(nodes.hasThinMark(id)).isTrue();
            assertThat(nodes.store(id).calls).containsOnly("open", "commit");
        }
    }

    @Test
    void aRequestDuringAThinSnapshotGetsAFullOne() {
        NodesOnDisk nodes = new NodesOnDisk(root, 1, RaftConfig.defaults()).started();
        Told.of(nodes.cluster.node("n1").snapshot()).after(nodes.cluster).value();
        Sinks.Empty<Void> saved = Sinks.empty();
        nodes.cluster.snapshots("n1").savesAfter(saved.asMono());
        nodes.pass(605);

        Told<SnapshotMeta> asked = Told.of(nodes.cluster.node("n1").snapshot()).after(nodes.cluster);
        saved.tryEmitEmpty();

        assertThat(asked.after(nodes.cluster).value().index())
                .isEqualTo(nodes.mark("n1").getIndex());
        assertThat(nodes.hasThinMark("n1")).isFalse();
    }

    @Test
    void aFoundersSnapshotStaysUntilTheGroupHasALeader() {
        NodesOnDisk nodes = new NodesOnDisk(root, 3, RaftConfig.defaults());
        nodes.ids.forEach(id -> nodes.found(id, "founded"));
        nodes.cluster.network.lose(message -> true);
        nodes.ids.forEach(nodes::start);
        nodes.pass(10);
        assertThat(nodes.store("n1").commands).containsExactly("founded");
        assertThat(nodes.ids).noneMatch(nodes::hasThinMark);

        nodes.cluster.network.lose(message -> false);
        nodes.pass(10);
        assertThat(nodes.ids).allMatch(nodes::hasThinMark);
    }

    @Test
    void anIdleLeaderSendsItsStateAtTheIndexOfItsThinSnapshot() {
        NodesOnDisk nodes = new NodesOnDisk(root, 3, NodesOnDisk.SHORT_LOG.withSnapshotEntries(1)).started();
        String behind = nodes.cluster.follower();
        nodes.stop(behind);
        List<String> written = nodes.write(0, 10);
        nodes.pass(1);
        String leader = nodes.cluster.leader();
        assertThat(nodes.mark(leader).getIndex())
                .isEqualTo(nodes.cluster.log(leader).lastIndex());

        nodes.start(behind);
        nodes.pass(10);

        assertThat(nodes.store(behind).commands).isEqualTo(written);
    }

    @Test
    void theLatestSnapshotIsFullForTenMinutesAfterARequest() {
        NodesOnDisk nodes = new NodesOnDisk(root, 1, NodesOnDisk.SHORT_LOG).started();
        nodes.write(0, 50);
        SnapshotMeta asked = Told.of(nodes.cluster.node("n1").snapshot())
                .after(nodes.cluster)
                .value();
        nodes.pass(590);
        nodes.write(50, 100);
        assertThat(nodes.mark("n1").getIndex()).isGreaterThan(asked.index());
        assertThat(nodes.hasThinMark("n1")).isFalse();

        nodes.pass(15);
        assertThat(nodes.hasThinMark("n1")).isTrue();
    }

    @Test
    void aMemberChangesOverAndBack() {
        NodesOnDisk nodes = new NodesOnDisk(root, 1, NodesOnDisk.SHORT_LOG);
        nodes.cluster.started();
        List<String> written = new ArrayList<>(nodes.write(0, 50));
        nodes.stop("n1");
        written.addAll(nodes.started().write(50, 100));
        assertThat(nodes.store("n1").commands).isEqualTo(written);
        nodes.stop("n1");

        assertThat(Told.of(nodes.cluster.create("n1").start())
                        .after(nodes.cluster)
                        .error())
                .cause()
                .isInstanceOfSatisfying(
                        StartRefusedException.class,
                        refused -> assertThat(refused.kind()).isEqualTo(Kind.STATE_MACHINE))
                .hasMessageContaining("has no DiskStateMachine");

        Told.of(nodes.started().cluster.node("n1").snapshot())
                .after(nodes.cluster)
                .value();
        nodes.stop("n1");
        nodes.cluster.started().pass(Duration.ofSeconds(20));
        written.addAll(nodes.write(100, 150));
        assertThat(nodes.cluster.applied("n1")).isEqualTo(written);

        nodes.stop("n1");
        assertThat(nodes.started().store("n1").commands).isEqualTo(written);
    }

    @Test
    void aSnapshotThatIsBeingReadIsCancelledBeforeTheStoreIsClosed() {
        NodesOnDisk nodes = new NodesOnDisk(root, 1, RaftConfig.defaults()).started();
        nodes.store("n1").snapshotEnd = Flux.never();
        Told<SnapshotMeta> asked = Told.of(nodes.cluster.node("n1").snapshot()).after(nodes.cluster);
        nodes.stop("n1");

        assertThat(asked.failed()).isTrue();
        assertThat(nodes.store("n1").calls).endsWith("commit", "snapshot", "cancel", "close");
    }
}
