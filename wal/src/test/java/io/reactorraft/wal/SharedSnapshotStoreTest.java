package io.reactorraft.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.testkit.internal.memory.InMemoryLogStore;
import io.reactorraft.wal.fixtures.GatedDisk;
import io.reactorraft.wal.internal.files.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.test.StepVerifier;

/** One snapshot store for many groups, of which none may hold up the others. */
class SharedSnapshotStoreTest {
    private static final SnapshotConfig SMALL = SnapshotConfig.defaults().withChunkBytes(4 << 10);

    @TempDir
    private Path directory;

    private final CompletableFuture<ByteBuffer> unblocked = new CompletableFuture<>();
    private final InMemoryLogStore log = new InMemoryLogStore();
    private FileSnapshotStore store = new FileSnapshotStore();

    @AfterEach
    void close() {
        unblocked.complete(ByteBuffer.allocate(1));
        store.close().block(Logs.SOON);
    }

    @Test
    void aContentThatBlocksHoldsUpNoOtherGroup() {
        open(SMALL, Disk.REAL);
        Sinks.Empty<Void> blocks = Sinks.empty();
        Flux<ByteBuffer> blocking = Flux.concat(content(9), Mono.fromCallable(() -> {
            blocks.tryEmitEmpty();
            return unblocked.join();
        }));
        Mono<SnapshotMetadata> slow = start(store.save(Logs.snapshot("slow", 1), blocking));
        blocks.asMono().block(Logs.SOON);

        assertThat(store.load(save("other", 3)).count().block(Logs.SOON)).isEqualTo(3);

        unblocked.complete(ByteBuffer.allocate(1));
        assertThat(slow.block(Logs.SOON)).isNotNull();
    }

    @Test
    void aReaderThatTakesNothingLosesItsPlaceAndGoesOnLater() {
        open(SMALL, Disk.REAL);
        SnapshotMetadata large = save("slow", 30);
        SnapshotMetadata other = save("other", 1);
        open(SMALL.withMaxStreams(1).withMaxWait(Duration.ofMillis(500)), Disk.REAL);

        StepVerifier.create(store.load(large), 1)
                .expectNextCount(1)
                .then(() ->
                        assertThat(store.load(other).count().block(Logs.SOON)).isEqualTo(1))
                .thenRequest(Long.MAX_VALUE)
                .expectNextCount(29)
                .expectComplete()
                .verify(Logs.SOON);
    }

    @Test
    void aWriteThatStandsStillLosesItsPlaceAndGoesOnLater() {
        open(SMALL.withMaxStreams(1).withMaxWait(Duration.ofHours(1)), Disk.REAL);
        Sinks.Empty<Void> blocks = Sinks.empty();
        Flux<ByteBuffer> blocking = Flux.concat(content(9), Mono.fromCallable(() -> {
            blocks.tryEmitEmpty();
            return unblocked.join();
        }));
        Mono<SnapshotMetadata> slow = start(store.save(Logs.snapshot("slow", 1), blocking));
        blocks.asMono().block(Logs.SOON);

        StepVerifier.create(store.saveFirstState("other", "", content(3)))
                .expectComplete()
                .verify(Logs.SOON);

        unblocked.complete(ByteBuffer.allocate(1));
        assertThat(slow.flatMapMany(store::load).count().block(Logs.SOON)).isEqualTo(10);
    }

    @Test
    void writesThatStandStillLeaveAPlaceForReads() {
        open(SMALL.withMaxStreams(4).withMaxWait(Duration.ofHours(1)), Disk.REAL);
        SnapshotMetadata saved = save("other", 3);

        for (int group = 0; group < 6; group++) {
            start(store.save(Logs.snapshot("g" + group, 1), Flux.never()));
        }

        assertThat(store.load(saved).count().block(Logs.SOON)).isEqualTo(3);
    }

    @Test
    void noGroupIsRefusedBecauseOthersWait() {
        GatedDisk gate = new GatedDisk();
        open(SMALL.withMaxStreams(1).withMaxQueued(1), gate);
        gate.hold();

        Mono<Long> all = start(Flux.range(0, 20)
                .flatMap(group -> store.save(Logs.snapshot("g" + group, 1), content(1)))
                .count());
        gate.awaitSync();
        gate.release();

        assertThat(all.block(Logs.SOON)).isEqualTo(20);
    }

    @Test
    void aFirstStateIsNotSavedUntilItsNameIsDurable() {
        AtomicInteger syncs = new AtomicInteger();
        open(SMALL, new Disk() {
            @Override
            public void sync(Step flush) throws IOException {
                if (syncs.incrementAndGet() == 2) {
                    throw new IOException("the directory");
                }
                flush.run();
            }
        });

        StepVerifier.create(store.saveFirstState("g", "", content(1)))
                .expectErrorMessage("the directory")
                .verify(Logs.SOON);
    }

    @Test
    void aCaptureIsReleasedHoweverItsSnapshotIsRefused() {
        Function<Flux<ByteBuffer>, Mono<?>> save = content -> store.save(Logs.snapshot("g", 1), content);
        assertRefusedAndReleased("not open", save);

        open(SMALL.withMaxStreams(1).withMaxQueued(1), Disk.REAL);
        SnapshotMetadata huge =
                Logs.snapshot("g", 1).toBuilder().setSizeBytes(1L << 60).build();
        assertRefusedAndReleased("no room", content -> store.save(huge, content));

        start(save.apply(Flux.never()));
        Capture waits = new Capture();
        Disposable waiting = save.apply(waits.content).subscribe();
        assertRefusedAndReleased("maxQueued", save);
        waiting.dispose();
        waits.awaitRelease();

        Capture waitsAtTheEnd = new Capture();
        Mono<?> last = start(save.apply(waitsAtTheEnd.content));
        store.close().block(Logs.SOON);
        assertThatThrownBy(() -> last.block(Logs.SOON)).hasMessageContaining("closed");
        waitsAtTheEnd.awaitRelease();
        assertRefusedAndReleased("closed", content -> store.saveFirstState("g", "", content));
    }

    private static void assertRefusedAndReleased(String why, Function<Flux<ByteBuffer>, Mono<?>> save) {
        Capture capture = new Capture();
        assertThatThrownBy(() -> save.apply(capture.content).block(Logs.SOON)).hasMessageContaining(why);
        capture.awaitRelease();
    }

    /** What a state machine holds until its Flux ends. */
    private static final class Capture {
        private final Sinks.Empty<Void> released = Sinks.empty();
        private final Flux<ByteBuffer> content = Flux.<ByteBuffer>never().doOnCancel(released::tryEmitEmpty);

        void awaitRelease() {
            released.asMono().block(Logs.SOON);
        }
    }

    /** A second store in one directory removes nothing that the first one has saved. */
    private void open(SnapshotConfig config, Disk disk) {
        FileSnapshotStore before = store;
        store = new FileSnapshotStore(config, disk);
        log.open(directory, "c1", "n1")
                .flatMap(owner -> store.open(directory, owner, log))
                .then(before.close())
                .block(Logs.SOON);
    }

    private SnapshotMetadata save(String group, int buffers) {
        return Objects.requireNonNull(
                store.save(Logs.snapshot(group, 1), content(buffers)).block(Logs.SOON));
    }

    private static Flux<ByteBuffer> content(int buffers) {
        return Flux.range(0, buffers).map(number -> ByteBuffer.allocate(4 << 10));
    }

    private static <T> Mono<T> start(Mono<T> work) {
        Mono<T> started = work.cache();
        started.subscribe(done -> {}, failed -> {});
        return started;
    }
}
