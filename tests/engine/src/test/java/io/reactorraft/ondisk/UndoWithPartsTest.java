package io.reactorraft.ondisk;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.ClusterSteps;
import io.reactorraft.RaftConfig;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The member n3 has started from the note of its store, and undoes an entry. The commands of its part must take effect only once. */
class UndoWithPartsTest {
    private static final String FAILS_EXCEPT_AT_N3 = VirtualCluster.Journal.HALF + " for n1 n2";

    private final NodesOnDisk nodes;
    private PartWithHeader partOfN3 = new PartWithHeader();

    /** The part has a snapshot with content in every state, so it leaves its state alone if a snapshot is empty. */
    private static final class PartWithHeader extends VirtualCluster.Journal {
        PartWithHeader() {
            super("n1");
        }

        @Override
        public Flux<ByteBuffer> snapshot() {
            return super.snapshot().startWith(ByteBuffer.allocate(1));
        }

        @Override
        public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
            return snapshot.collectList()
                    .filter(buffers -> !buffers.isEmpty())
                    .flatMap(buffers -> super.restore(Flux.fromIterable(buffers).skip(1)));
        }
    }

    UndoWithPartsTest(@TempDir Path root) {
        nodes = new NodesOnDisk(root, 3, RaftConfig.defaults());
        nodes.cluster.network.askPeers();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPartReturnsToItsSavedFirstState(boolean isFoundedWithoutContent) {
        if (isFoundedWithoutContent) {
            foundWithoutContent();
        }
        startAll();
        proposeToThePart();

        skipWhileN3IsStopped();
        startN3();

        assertThatN3HasUndoneOnlyTheEntry();
    }

    @Test
    void anUnreadableFirstStateDoesNotPreventAnUndoIfTheSnapshotHasThePart() {
        startAll();
        proposeToThePart();
        Told.of(nodes.cluster.node("n3").snapshot()).after(nodes.cluster).value();
        nodes.cluster.snapshots("n3").endsFirstStateWith(Mono.error(new IOException("damaged")));

        skipWhileN3IsStopped();
        startN3();

        assertThatN3HasUndoneOnlyTheEntry();
    }

    @Test
    void aMemberThatCrashedBeforeItsFirstElectionReturnsToTheFoundingSnapshot() {
        crashN3BeforeTheFirstElection();
        startN3();
        proposeToThePart();

        propose(FAILS_EXCEPT_AT_N3 + "x".repeat((1 << 20) - 20)); // so large that the store commits it
        nodes.pass(1);
        nodes.cluster.network.isolate("n3");
        skipWithoutN3();
        nodes.cluster.network.heal();
        nodes.pass(5);

        assertThatN3HasUndoneOnlyTheEntry();
    }

    @Test
    void anUnreadableFirstStateDoesNotPreventAStartFromANoteAtTheFoundingIndex() {
        crashN3BeforeTheFirstElection();
        nodes.cluster.snapshots("n3").endsFirstStateWith(Mono.error(new IOException("damaged")));

        startN3();
        proposeToThePart();
        nodes.pass(1);

        assertThat(partOfN3.commands).containsExactly("of the part");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMemberWithoutASavedFirstStateNeverAppliesACommandTwice(boolean isFoundedWithoutContent) {
        nodes.cluster.snapshots("n3").keepsFirstStates(false);
        if (isFoundedWithoutContent) {
            foundWithoutContent();
        }
        startAll();
        proposeToThePart();

        skipWhileN3IsStopped();
        startN3();
        nodes.pass(5);

        assertThat(partOfN3.commands).containsExactly("of the part");
        assertThat(nodes.cluster.node("n3").status().alarms())
                .anyMatch(alarm -> alarm.kind() == Alarm.Kind.APPLIER_HALTED);
    }

    private void foundWithoutContent() {
        nodes.ids.forEach(id -> nodes.found(id, Flux.empty(), Map.of("part", Flux.empty())));
        // A thin snapshot would replace the founding snapshot, to which the undo returns.
        nodes.cluster.snapshots("n3").savesAfter(Mono.error(new IOException("full")));
    }

    /** The store of n3 is left with a note at the index of the founding snapshot. */
    private void crashN3BeforeTheFirstElection() {
        foundWithoutContent();
        nodes.cluster.network.lose(message -> true);
        startAll();
        assertThat(nodes.calls("n3", "commit")).isOne();
        nodes.kill("n3");
        nodes.cluster.network.lose(message -> false);
    }

    private void startAll() {
        nodes.start("n1", Map.of("part", new PartWithHeader()));
        nodes.start("n2", Map.of("part", new PartWithHeader()));
        startN3();
        nodes.pass(5);
    }

    private void startN3() {
        partOfN3 = new PartWithHeader();
        nodes.start("n3", Map.of("part", partOfN3));
        nodes.pass(5);
    }

    private void proposeToThePart() {
        Told.of(nodes.cluster
                        .node(nodes.cluster.leader())
                        .part(PartWithHeader.class)
                        .propose("of the part"))
                .after(nodes.cluster)
                .value();
    }

    private void propose(String command) {
        Told.of(nodes.cluster.node("n1").propose(command)).after(nodes.cluster);
    }

    /** The store of n3 commits the entry when n3 stops. */
    private void skipWhileN3IsStopped() {
        propose(FAILS_EXCEPT_AT_N3);
        nodes.stop("n3");
        skipWithoutN3();
    }

    private void skipWithoutN3() {
        nodes.pass(5);
        ClusterSteps.skipWhereHalted(nodes.cluster, "n3");
        nodes.pass(5);
    }

    private void assertThatN3HasUndoneOnlyTheEntry() {
        propose("after");
        assertThat(nodes.store("n3").commands).containsExactly("after");
        assertThat(partOfN3.commands).containsExactly("of the part");
    }
}
