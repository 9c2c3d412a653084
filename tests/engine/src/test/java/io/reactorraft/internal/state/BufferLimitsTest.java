package io.reactorraft.internal.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.RaftNode;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.SavedState;
import io.reactorraft.VirtualCluster.Journal;
import io.reactorraft.spi.SnapshotStore;
import io.reactorraft.testkit.internal.memory.InMemoryDisk;
import io.reactorraft.testkit.internal.memory.InMemoryLogStore;
import io.reactorraft.testkit.internal.memory.InMemoryNetwork;
import io.reactorraft.testkit.internal.memory.InMemorySnapshotStore;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;

/** A fixed member writes no buffer that could not be loaded later. */
class BufferLimitsTest {
    private static final Duration SOON = Duration.ofMinutes(2);

    private final InMemoryNetwork network = new InMemoryNetwork(Schedulers.parallel(), 1);

    @TempDir
    Path root;

    private RaftNodeBuilder<String, Long> builder(String name, Journal journal, InMemoryDisk disk) {
        return RaftNode.builder("n1", journal)
                .members("n1=" + name + ":7000")
                .dataDir(root.resolve(name))
                .transport(network.transport())
                .ownLogStore(new InMemoryLogStore(disk))
                .snapshotStore(new InMemorySnapshotStore(disk));
    }

    private RaftNode<String, Long> withBufferOf(int bytes) {
        Journal journal = new Journal("n1");
        RaftNode<String, Long> node = builder("a", journal, new InMemoryDisk()).build();
        node.start()
                .then(node.ready())
                .then(node.propose("first"))
                .then(node.read(() -> journal.commands.add("x".repeat(bytes))))
                .block(SOON);
        return node;
    }

    @Test
    @Tag("slow")
    void aLargeBufferIsSavedInASnapshotAndFoundsAGroupFromABackup() {
        int bytes = SnapshotStore.MAX_BUFFER_BYTES / 2;
        RaftNode<String, Long> node = withBufferOf(bytes);
        Path file = root.resolve("backup.zip");
        node.snapshot().block(SOON);
        node.backup(file).then(node.stop()).block(SOON);

        InMemoryDisk disk = new InMemoryDisk();
        InMemorySnapshotStore snapshots = new InMemorySnapshotStore(disk);
        Journal journal = new Journal("n1");
        builder("b", journal, disk)
                .snapshotStore(snapshots)
                .found(SavedState.read(file))
                .then(snapshots.close())
                .block(SOON);
        RaftNode<String, Long> founded = builder("b", journal, disk).build();
        founded.start().then(founded.ready()).then(founded.stop()).block(SOON);

        assertThat(journal.commands.stream().map(String::length)).containsExactly("first".length(), bytes);
    }

    @Test
    @Tag("slow")
    void aSnapshotOrBackupThatCouldNotBeReadIsNotWritten() {
        RaftNode<String, Long> node = withBufferOf(SnapshotStore.MAX_BUFFER_BYTES + 1);
        Path file = root.resolve("backup.zip");

        assertThatThrownBy(() -> node.snapshot().block(SOON)).hasMessageContaining("67108864 are the limit");
        assertThatThrownBy(() -> node.backup(file).block(SOON)).hasMessageContaining("67108864 are the limit");
        assertThat(file).doesNotExist();
        node.stop().block(SOON);
    }

    @Test
    void theLargestBufferOfAPartInABackupFitsIntoASnapshot() {
        int largest = SnapshotStore.MAX_BUFFER_BYTES - SnapshotContent.MAX_PIECE_HEAD_BYTES;
        ByteBuffer tooLarge = ByteBuffer.allocate(largest + 1);
        Flux<ByteBuffer> accepted = BufferLimits.ofBackup("part", Flux.just(tooLarge.slice(0, largest)));

        assertThat(SnapshotContent.join(List.of(accepted), Flux.empty())
                        .map(ByteBuffer::remaining)
                        .blockFirst(SOON))
                .isBetween(largest, SnapshotStore.MAX_BUFFER_BYTES);
        assertThatThrownBy(
                        () -> BufferLimits.ofBackup("part", Flux.just(tooLarge)).blockLast(SOON))
                .hasMessageContaining("are the limit");
    }
}
