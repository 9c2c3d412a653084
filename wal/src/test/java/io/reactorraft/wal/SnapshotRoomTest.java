package io.reactorraft.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.LogStore.Owner;
import io.reactorraft.spi.SnapshotStore.Space;
import io.reactorraft.testkit.internal.memory.InMemoryDisk;
import io.reactorraft.testkit.internal.memory.InMemoryLogStore;
import io.reactorraft.wal.internal.files.Disk;
import io.reactorraft.wal.internal.snapshots.CheckedFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.test.StepVerifier;

/** Snapshots on a disk with little room. */
class SnapshotRoomTest {
    private static final String GROUP = "orders";

    @TempDir
    private Path directory;

    private final AtomicLong capacity = new AtomicLong(1L << 40);
    private final AtomicLong total = new AtomicLong(); // 0: nothing is kept for the log
    private final InMemoryLogStore log = new InMemoryLogStore(new InMemoryDisk());
    private final FileSnapshotStore store = new FileSnapshotStore(SnapshotConfig.defaults(), new SmallDisk());

    private final class SmallDisk implements Disk {
        @Override
        public long usableBytes(Path asked) throws IOException {
            return capacity.get() - usedBytes();
        }

        @Override
        public long totalBytes(Path asked) {
            return total.get();
        }
    }

    @BeforeEach
    void open() {
        Owner owner = Objects.requireNonNull(log.open(directory, "c1", "n1").block(Logs.SOON));
        store.open(directory, owner, log).block(Logs.SOON);
    }

    @AfterEach
    void close() {
        store.close().block(Logs.SOON);
    }

    @Test
    void theOlderOfTwoMakesWayForTheNextIfThatIsEnough() throws IOException {
        SnapshotMetadata first = save(4, 1_000);
        mark(first);
        SnapshotMetadata second = save(5, 100_000);
        mark(second);

        capacity.set(usedBytes() + second.getSizeBytes() - first.getSizeBytes() - 1);
        assertThatThrownBy(() -> save(6, 1_000)).hasMessageContaining("there is no room for a snapshot");
        assertThat(file(first)).exists();

        capacity.incrementAndGet();
        SnapshotMetadata third = save(6, 1_000);
        assertThat(file(first)).doesNotExist();
        assertThat(file(second)).exists();
        assertThat(file(third)).exists();
    }

    @Test
    void aThinSnapshotNeedsNoRoomForACopyAndDeletesTheFullOnes() throws IOException {
        SnapshotMetadata first = save(4, 100_000);
        mark(first);
        SnapshotMetadata second = save(5, 200_000);
        mark(second);
        capacity.set(usedBytes() + 10_000);

        SnapshotMetadata outline = SnapshotMetadata.newBuilder()
                .setGroupId(GROUP)
                .setIndex(6)
                .setTerm(1)
                .setThinFormat(1)
                .build();
        SnapshotMetadata thin =
                Objects.requireNonNull(store.save(outline, Flux.empty()).block(Logs.SOON));
        log.mark(GROUP, thin).block(Logs.SOON);

        assertThat(store.marked(thin).block(Logs.SOON)).isEqualTo(5);
        assertThat(CheckedFile.all(directory, SnapshotConfig.defaults().chunkBytes()))
                .extracting(CheckedFile::file)
                .containsExactly(file(thin));
    }

    @Test
    void aThinSnapshotIsTakenBelowTheReserve() {
        total.set(1_000_000);
        capacity.set(4_096);
        SnapshotMetadata.Builder outline =
                SnapshotMetadata.newBuilder().setGroupId(GROUP).setIndex(6).setTerm(1);

        StepVerifier.create(store.save(outline.build(), Flux.empty()))
                .expectErrorSatisfies(refused -> assertThat(refused).hasMessageContaining("no room"))
                .verify(Logs.SOON);
        StepVerifier.create(store.save(outline.setThinFormat(1).build(), Flux.empty()))
                .expectNextCount(1)
                .expectComplete()
                .verify(Logs.SOON);
    }

    @Test
    void twoFoldersOfOneDiskHaveTheSameSpace() throws IOException {
        total.set(1_000_000);
        capacity.set(4_096);
        Space ofData = Objects.requireNonNull(store.space(directory).block(Logs.SOON));

        assertThat(store.space(Files.createDirectory(directory.resolve("store")))
                        .block(Logs.SOON))
                .isEqualTo(new Space(ofData.disk(), 4_096, 1_000_000, 100_000));
    }

    @Test
    void aStoreIsMeasuredThroughItsLinkAndWithItsFolders() throws IOException {
        Path inner = Files.createDirectories(directory.resolve("elsewhere/inner"));
        Files.write(inner.resolve("a"), new byte[300]);
        Files.write(inner.resolveSibling("b"), new byte[20]);
        Path link = Files.createSymbolicLink(directory.resolve("store"), directory.resolve("elsewhere"));

        StepVerifier.create(store.sizeOf(link))
                .expectNext(320L)
                .expectComplete()
                .verify(Logs.SOON);
    }

    private SnapshotMetadata save(long index, int bytes) {
        SnapshotMetadata metadata = SnapshotMetadata.newBuilder()
                .setGroupId(GROUP)
                .setIndex(index)
                .setTerm(1)
                .build();
        return Objects.requireNonNull(
                store.save(metadata, Flux.just(ByteBuffer.allocate(bytes))).block(Logs.SOON));
    }

    private void mark(SnapshotMetadata saved) {
        log.mark(GROUP, saved).block(Logs.SOON);
        store.marked(saved).block(Logs.SOON);
    }

    private Path file(SnapshotMetadata snapshot) {
        return FileSnapshotStoreTest.file(directory, snapshot);
    }

    private long usedBytes() throws IOException {
        return CheckedFile.all(directory, SnapshotConfig.defaults().chunkBytes()).stream()
                .mapToLong(check -> check.file().toFile().length())
                .sum();
    }
}
