package io.reactorraft.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.SnapshotStore.Space;
import io.reactorraft.testkit.InMemoryDisk;
import io.reactorraft.testkit.InMemoryLogStore;
import io.reactorraft.wal.internal.files.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.test.StepVerifier;

/** What a node learns of its disk and its log, in order to limit a catch-up. */
class DiskMeasuresTest {
    private static final long GIB = 1L << 30;

    @TempDir
    private Path directory;

    private final FileSnapshotStore store = new FileSnapshotStore(SnapshotConfig.defaults(), new NearlyFullDisk());

    private static final class NearlyFullDisk implements Disk {
        @Override
        public long usableBytes(Path asked) {
            return 4_096;
        }

        @Override
        public long totalBytes(Path asked) {
            return 1_000_000;
        }
    }

    @AfterEach
    void close() {
        store.close().block(Logs.SOON);
    }

    @Test
    void twoFoldersOfOneDiskHaveTheSameSpace() throws IOException {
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

    @Test
    void aThinSnapshotIsTakenBelowTheReserve() {
        InMemoryLogStore log = new InMemoryLogStore(new InMemoryDisk());
        log.open(directory, "c1", "n1")
                .flatMap(owner -> store.open(directory, owner, log))
                .block(Logs.SOON);
        SnapshotMetadata.Builder outline =
                SnapshotMetadata.newBuilder().setGroupId("orders").setIndex(6).setTerm(1);

        StepVerifier.create(store.save(outline.build(), Flux.empty()))
                .expectErrorSatisfies(refused -> assertThat(refused).hasMessageContaining("no room"))
                .verify(Logs.SOON);
        StepVerifier.create(store.save(outline.setThinFormat(1).build(), Flux.empty()))
                .expectNextCount(1)
                .expectComplete()
                .verify(Logs.SOON);
    }

    @Test
    void theIndexOfAHeldLogMayTakeAQuarterOfTheHeapOrWhatTheBudgetAllows() {
        long ofBudget = GIB / Retention.WAYPOINT_BYTES;

        assertThat(Retention.fillsMemory(8 * ofBudget, GIB, GIB)).isFalse();
        assertThat(Retention.fillsMemory(8 * ofBudget + 1, GIB, GIB)).isTrue();
        assertThat(Retention.fillsMemory(ofBudget, GIB, 1)).isFalse();
    }
}
