package io.reactorraft.ondisk;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.Applied;
import io.reactorraft.ClusterSteps;
import io.reactorraft.Consistency;
import io.reactorraft.Ending;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftException;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.stream.Positioned;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** When the node commits a store, and what a restart and a skip go on from. */
class StoreCommitsTest {
    private static final String QUARTER_MIB = "x".repeat(256 << 10);

    @TempDir
    Path root;

    private NodesOnDisk alone() {
        return new NodesOnDisk(root, 1, RaftConfig.defaults()).started();
    }

    private static void propose(NodesOnDisk nodes, String command, int times) {
        for (int i = 0; i < times; i++) {
            Told.of(nodes.cluster.node("n1").propose(command)).after(nodes.cluster);
        }
    }

    @Test
    void aCommitIsDueAfterOneMebibyteAndARestartAppliesOnlyWhatCameLater() {
        NodesOnDisk nodes = alone();
        propose(nodes, QUARTER_MIB, 3);
        assertThat(nodes.store("n1").calls).containsExactly("open", "commit");
        propose(nodes, QUARTER_MIB, 1);
        assertThat(nodes.store("n1").calls).containsExactly("open", "commit", "commit");
        nodes.write(0, 2);

        nodes.kill("n1");
        nodes.started();

        assertThat(nodes.store("n1").calls).containsExactly("open");
        assertThat(nodes.store("n1").applies).isEqualTo(2);
        assertThat(nodes.store("n1").commands).hasSize(6).endsWith("w0", "w1");
    }

    @Test
    void afterAnOrderlyStopNothingIsAppliedAgainAndPositionsStillCount() {
        NodesOnDisk nodes = alone();
        Positioned<Long> first = Told.of(nodes.cluster.node("n1").proposeAt("first"))
                .after(nodes.cluster)
                .value();
        List<String> later = nodes.write(0, 3);
        nodes.stop("n1");
        assertThat(nodes.store("n1").calls).containsExactly("open", "commit", "commit", "close");

        nodes.started();

        assertThat(nodes.store("n1").applies).isZero();
        Mono<List<String>> streamed = nodes.cluster
                .node("n1")
                .committed(first.position())
                .map(each -> each.command())
                .take(3)
                .collectList();
        assertThat(Told.of(streamed).after(nodes.cluster).value()).isEqualTo(later);
    }

    @Test
    void aNodeThatRestartsOftenStillCompactsItsLog() {
        NodesOnDisk nodes = new NodesOnDisk(root, 1, NodesOnDisk.SHORT_LOG);
        for (int run = 0; run < 12; run++) {
            nodes.started().write(0, 5);
            nodes.stop("n1");
        }
        nodes.started();
        assertThat(nodes.cluster.log("n1").firstIndex()).isGreaterThan(20);
        assertThat(nodes.store("n1").commands).hasSize(60);
    }

    @Test
    void aCommitThatFailsEndsTheNodeAndIsNotTriedAgain() {
        NodesOnDisk nodes = alone();
        Told<Ending> ended = Told.of(nodes.cluster.node("n1").closed());
        nodes.store("n1").commitFails = new IOException("no space left");
        propose(nodes, QUARTER_MIB, 4);
        nodes.pass(10);

        assertThat(ended.error())
                .hasMessageContaining("cannot commit its store")
                .hasMessageContaining("no space left");
        assertThat(nodes.store("n1").calls).containsExactly("open", "commit", "commit", "close");
        assertThat(nodes.started().store("n1").commands).hasSize(4);
    }

    /** A part whose snapshots end when the test says so. */
    private static final class SlowPart extends VirtualCluster.Journal {
        private Mono<Void> end = Mono.empty();

        SlowPart() {
            super("n1");
        }

        @Override
        public Flux<ByteBuffer> snapshot() {
            return super.snapshot().concatWith(end.cast(ByteBuffer.class));
        }
    }

    private NodesOnDisk aloneWith(SlowPart part) {
        NodesOnDisk nodes = new NodesOnDisk(root, 1, RaftConfig.defaults());
        nodes.start("n1", Map.of("part", part));
        nodes.pass(3);
        Told.of(nodes.cluster.node("n1").part(SlowPart.class).propose("of the part"))
                .after(nodes.cluster)
                .value();
        return nodes;
    }

    @Test
    void commandsWaitWhileAPartWritesItsStateIntoTheNote() {
        SlowPart part = new SlowPart();
        NodesOnDisk nodes = aloneWith(part);
        Sinks.Empty<Void> written = Sinks.empty();
        part.end = written.asMono();
        propose(nodes, QUARTER_MIB, 4);
        Told<Applied<Long>> waiting =
                Told.of(nodes.cluster.node("n1").propose("later")).after(nodes.cluster);
        assertThat(waiting.done()).isFalse();

        written.tryEmitEmpty();
        assertThat(waiting.after(nodes.cluster).value().result()).isEqualTo(5);

        nodes.kill("n1");
        SlowPart again = new SlowPart();
        nodes.start("n1", Map.of("part", again));
        nodes.pass(3);
        assertThat(again.commands).containsExactly("of the part");
        assertThat(nodes.store("n1").commands).hasSize(5);
        assertThat(nodes.store("n1").applies).isOne();
    }

    @Test
    void aPartThatNeverWritesItsStateEndsTheNode() {
        SlowPart part = new SlowPart();
        NodesOnDisk nodes = aloneWith(part);
        Told<Ending> ended = Told.of(nodes.cluster.node("n1").closed());
        part.end = Mono.never();
        propose(nodes, QUARTER_MIB, 4);
        nodes.pass(60);

        assertThat(ended.error()).hasMessageContaining("parts could not be captured");
        assertThat(nodes.store("n1").calls).containsExactly("open", "commit", "close");
    }

    @Test
    void aStopBeforeTheNoteIsLoadedCommitsNothing() {
        NodesOnDisk nodes = alone();
        List<String> written = nodes.write(0, 3);
        nodes.stop("n1");
        nodes.cluster.log("n1").readsAfter(Mono.never());
        assertThat(nodes.start("n1").done()).isFalse();
        nodes.stop("n1");
        assertThat(nodes.store("n1").calls).containsExactly("open", "close");

        nodes.cluster.log("n1").readsAfter(Mono.empty());
        assertThat(nodes.started().store("n1").commands).isEqualTo(written);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 4})
    void aSkipGoesBackToTheLastCommit(int largeCommands) {
        NodesOnDisk nodes = new NodesOnDisk(root, 3, RaftConfig.defaults()).started();
        propose(nodes, QUARTER_MIB, largeCommands);
        propose(nodes, "before", 1);
        propose(nodes, VirtualCluster.Journal.HALF, 1);
        nodes.pass(2);
        ClusterSteps.skipWhereHalted(nodes.cluster);
        nodes.pass(5);
        propose(nodes, "after", 1);

        for (String id : nodes.ids) {
            assertThat(nodes.store(id).commands).hasSize(largeCommands + 2).endsWith("before", "after");
            assertThat(nodes.store(id).calls).containsSequence("close", "open").doesNotContain("snapshot", "restore");
            assertThat(nodes.hasThinMark(id)).isTrue();
        }
    }

    @Test
    void aHaltedNodeCommitsNothingAtItsStop() {
        NodesOnDisk nodes = alone();
        propose(nodes, VirtualCluster.Journal.HALF, 1);
        nodes.stop("n1");
        assertThat(nodes.store("n1").calls).containsExactly("open", "commit", "close");
    }

    /** n3 applies and commits an entry on which the others fail, and comes back after they have skipped it. */
    private static void skipBehindTheBackOfN3(NodesOnDisk nodes) {
        propose(nodes, VirtualCluster.Journal.HALF + " for n1 n2", 1);
        nodes.stop("n3");
        nodes.pass(5);
        ClusterSteps.skipWhereHalted(nodes.cluster, "n3");
        nodes.pass(5);
        nodes.start("n3");
        nodes.pass(5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStoreThatHasCommittedASkippedEntryIsFilledAnew(boolean hasFullSnapshot) {
        NodesOnDisk nodes = new NodesOnDisk(root, 3, RaftConfig.defaults()).started();
        propose(nodes, "before", 1);
        if (hasFullSnapshot) {
            nodes.ids.forEach(id -> Told.of(nodes.cluster.node(id).snapshot()).after(nodes.cluster));
        }
        skipBehindTheBackOfN3(nodes);
        propose(nodes, "after", 1);

        assertThat(nodes.ids)
                .allSatisfy(id -> assertThat(nodes.store(id).commands).containsExactly("before", "after"));
    }

    @Test
    void aMemberStaysHaltedIfItsLogCountsOnAStoreWithASkippedEntry() {
        NodesOnDisk nodes = new NodesOnDisk(root, 3, NodesOnDisk.SHORT_LOG.withKeepEntries(1_000)).started();
        List<String> written = nodes.write(0, 30);
        skipBehindTheBackOfN3(nodes);

        assertThat(nodes.store("n1").commands).isEqualTo(written);
        assertThat(nodes.cluster.node("n3").status().alarms())
                .extracting(Alarm::kind)
                .contains(Alarm.Kind.APPLIER_HALTED);
        assertThat(Told.of(nodes.cluster.node("n3").read(Consistency.STALE, () -> ""))
                        .after(nodes.cluster)
                        .error())
                .isInstanceOf(RaftException.Stopped.class);
    }

    @Test
    void anUndoneWriteIsToldBeforeALeadersSnapshotReplacesTheLog() {
        NodesOnDisk nodes = new NodesOnDisk(root, 3, NodesOnDisk.SHORT_LOG).started();
        propose(nodes, VirtualCluster.Journal.HALF + " for n1 n2", 1);
        nodes.stop("n3");
        nodes.pass(5);
        ClusterSteps.skipWhereHalted(nodes.cluster, "n3");
        nodes.pass(5);
        nodes.write(0, 100);
        long before = nodes.mark("n3").getIndex();
        nodes.cluster.network.lose(message -> true);
        nodes.start("n3");
        nodes.pass(1);

        nodes.cluster.log("n3").stall();
        nodes.cluster.network.lose(message -> false);
        nodes.pass(5);

        assertThat(nodes.mark("n3").getIndex()).isEqualTo(before);
        assertThat(nodes.cluster.node("n3").status().alarms())
                .extracting(Alarm::kind)
                .contains(Alarm.Kind.WRITE_UNDONE);
    }
}
