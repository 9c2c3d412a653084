package io.reactorraft.wal.internal.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.LogStore.Owner;
import io.reactorraft.testkit.internal.memory.InMemoryLogStore;
import io.reactorraft.wal.FileSnapshotStore;
import io.reactorraft.wal.Logs;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;

/** Something deletes the files of a running node. */
class DeletedFolderTest {
    @TempDir
    private Path parent;

    private final InMemoryLogStore log = new InMemoryLogStore();
    private final FileSnapshotStore store = new FileSnapshotStore();
    private Path directory = Path.of("");

    @BeforeEach
    void open() throws IOException {
        directory = Files.createDirectory(parent.resolve("data"));
        Owner owner = Objects.requireNonNull(log.open(directory, "c1", "n1").block(Logs.SOON));
        store.open(directory, owner, log).block(Logs.SOON);
    }

    @AfterEach
    void close() {
        store.close().block(Logs.SOON);
    }

    @Test
    void theFolderOfSnapshotsIsMadeAgainAndWhatWasInItNoLongerCounts() throws IOException {
        assertThat(mark(save(5))).isZero();
        delete(directory.resolve(SnapshotShelf.DIRECTORY));
        assertThat(mark(save(7)))
                .as("the one at 5 is gone, so the log behind it is needed")
                .isZero();
        assertThat(mark(save(9))).isEqualTo(7);
    }

    @Test
    void whetherTheLatestOneIsGoneIsSaid() throws IOException {
        SnapshotMetadata saved = save(5);
        mark(saved);
        delete(directory.resolve(SnapshotShelf.DIRECTORY));
        assertThatThrownBy(() -> store.marked(saved).block(Logs.SOON))
                .hasRootCauseInstanceOf(NoSuchFileException.class);
    }

    /** As if the disk had been unmounted, and its mount point were left. */
    @Test
    void nothingIsWrittenToAnotherDirectoryOfTheSameName() throws IOException {
        Files.move(directory, parent.resolve("unmounted"));
        Files.createDirectory(directory);
        assertThatThrownBy(() -> save(5)).hasMessageContaining("deleted or unmounted below the running node");
        assertThat(directory).isEmptyDirectory();
    }

    private SnapshotMetadata save(long index) {
        SnapshotMetadata snapshot = SnapshotMetadata.newBuilder()
                .setGroupId("orders")
                .setIndex(index)
                .setTerm(1)
                .build();
        return Objects.requireNonNull(
                store.save(snapshot, Flux.just(ByteBuffer.allocate(10))).block(Logs.SOON));
    }

    private long mark(SnapshotMetadata saved) {
        log.mark("orders", saved).block(Logs.SOON);
        return Objects.requireNonNull(store.marked(saved).block(Logs.SOON));
    }

    private static void delete(Path folder) throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.walk(folder)) {
            files = all.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path each : files) {
            Files.delete(each);
        }
    }
}
