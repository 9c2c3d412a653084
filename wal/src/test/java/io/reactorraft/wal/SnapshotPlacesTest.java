package io.reactorraft.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.wal.internal.files.Disk;
import io.reactorraft.wal.internal.snapshots.CheckedFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;

/** Subscribers go when they like, also while a file is being opened, and threads are interrupted. */
class SnapshotPlacesTest {

    @TempDir
    private Path directory;

    private final Disposable.Swap saving = Disposables.swap();
    private final CountDownLatch subscribed = new CountDownLatch(1);
    private final AtomicBoolean cancels = new AtomicBoolean(true);
    private final AtomicBoolean interrupted = new AtomicBoolean();
    private ChronicleLogStore log;
    private FileSnapshotStore store;

    /** A disk that cancels the first snapshot when it is asked for room, which is in the midst of its opening. */
    private final Disk disk = new Disk() {
        @Override
        public long usableBytes(Path ofDirectory) {
            if (cancels.getAndSet(false)) {
                await(subscribed);
                CompletableFuture.runAsync(saving::dispose).join(); // only another thread could interrupt this one
                interrupted.set(Thread.currentThread().isInterrupted());
            }
            return 1L << 40;
        }

        @Override
        public long totalBytes(Path ofDirectory) {
            return 1L << 40;
        }
    };

    @BeforeEach
    void open() {
        log = new ChronicleLogStore(Logs.SMALL);
        var owner = Objects.requireNonNull(log.open(directory, "c1", "n1").block(Logs.SOON));
        store = new FileSnapshotStore(SnapshotConfig.defaults().withMaxStreams(1), disk);
        store.open(directory, owner, log).block(Logs.SOON);
    }

    @AfterEach
    void close() {
        store.close().block(Logs.SOON);
        Logs.close(log);
    }

    @Test
    void aCancelWhileASnapshotIsBegunCostsNoPlace() {
        saving.update(store.save(Logs.snapshot(Logs.GROUP, 5), content()).subscribe());
        subscribed.countDown();
        store.latest(Logs.GROUP)
                .block(Logs.SOON); // waits for the store's thread, and so for what the cancel left to do
        store.latest(Logs.GROUP).block(Logs.SOON);

        SnapshotMetadata saved =
                store.save(Logs.snapshot(Logs.GROUP, 6), content()).block(Logs.SOON);

        assertThat(Objects.requireNonNull(saved).getIndex()).isEqualTo(6);
        assertThat(interrupted)
                .as("an interrupt would close the file that is being written")
                .isFalse();
    }

    @Test
    void aSnapshotThatAnInterruptKeepsFromBeingReadIsNotCalledDamaged() throws IOException {
        cancels.set(false);
        store.save(Logs.snapshot(Logs.GROUP, 5), content()).block(Logs.SOON);
        Path file = CheckedFile.all(directory, SnapshotConfig.defaults().chunkBytes())
                .get(0)
                .file();

        Thread.currentThread().interrupt();
        try {
            assertThatThrownBy(() -> CheckedFile.of(file, 4 << 10)).isInstanceOf(ClosedByInterruptException.class);
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    private static Flux<ByteBuffer> content() {
        return Flux.just(ByteBuffer.allocate(1_000));
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
