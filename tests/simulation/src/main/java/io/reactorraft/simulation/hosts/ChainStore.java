package io.reactorraft.simulation.hosts;

import com.google.protobuf.ByteString;
import io.reactorraft.Committed;
import io.reactorraft.DiskStateMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A {@link Chain} in a store. What it commits lies on the host's {@link Disk}, and counts as long as the node leaves one real file in the
 * store's folder. An open capture keeps all that is overwritten meanwhile, as a read transaction does.
 */
final class ChainStore extends Chain implements DiskStateMachine<ByteBuffer, Long> {
    /** The state and the note of the last commit. */
    record Commit(long index, long hash, ByteString note) {}

    private final Disk disk;
    private final Group group;
    private final List<Capture> captures = new ArrayList<>();
    private boolean isRestoring;

    private static final class Capture {
        private long keptBytes;
        private boolean wasRead;
    }

    ChainStore(Shard shard) {
        super(shard);
        this.disk = shard.host.disk();
        this.group = shard.group;
    }

    int openCaptures() {
        return captures.size();
    }

    long capturedBytes() {
        return captures.stream().mapToLong(capture -> capture.keptBytes).sum();
    }

    @Override
    public Optional<ByteBuffer> open(Path directory) throws IOException {
        if (!shard.process.isRunning()) { // a node finishes the task in which its process has died
            return Optional.empty();
        }
        Path file = directory.resolve("store");
        if (!Files.exists(file)) {
            if (disk.commits.remove(group) != null) {
                disk.stores.remove(group);
            }
            Files.createFile(file);
        }
        Commit last = disk.commits.get(group);
        index = last == null ? 0 : last.index;
        hash = last == null ? 0 : last.hash;
        return Optional.ofNullable(last).map(commit -> commit.note.asReadOnlyByteBuffer());
    }

    @Override
    public Long apply(Committed<ByteBuffer> entry) {
        captures.forEach(capture -> capture.keptBytes += entry.command().remaining());
        disk.stores.put(group, group.storeBytes);
        return super.apply(entry);
    }

    @Override
    public void commit(ByteBuffer note) {
        boolean isFirst = isRestoring;
        isRestoring = false;
        if (isFirst) {
            shard.passes(Step.BEFORE_THE_FIRST_COMMIT);
        }
        if (shard.process.isRunning()) {
            disk.commits.put(group, new Commit(index, hash, ByteString.copyFrom(note)));
        }
        if (isFirst) {
            shard.passes(Step.AFTER_THE_FIRST_COMMIT);
        }
    }

    @Override
    public void close() {
        isRestoring = false;
        if (!captures.isEmpty()) {
            shard.violation("closes its store, and has not released a capture");
        }
    }

    @Override
    public Flux<ByteBuffer> snapshot() {
        Capture capture = new Capture();
        captures.add(capture);
        shard.tell("captures its store at index " + index);
        Flux<ByteBuffer> pages = super.snapshot();
        shard.passes(Step.CAPTURED);
        return pages.doOnSubscribe(subscription -> {
                    if (capture.wasRead) {
                        shard.violation("reads a capture twice");
                    }
                    capture.wasRead = true;
                })
                .doOnCancel(() -> shard.host.scene.rules.cancelsCapture(shard))
                .doFinally(end -> captures.remove(capture));
    }

    @Override
    public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
        isRestoring = true;
        disk.stores.remove(group);
        shard.passes(Step.STORE_EMPTIED);
        Duration pause = Duration.ofMillis(shard.host.scene.world.oneOf(List.of(1, 1, 100)));
        return super.restore(snapshot.delayElements(pause, shard.process.newThread()));
    }

    @Override
    void restorePage(long number, ByteBuffer page) {
        super.restorePage(number, page);
        disk.stores.put(group, (number + 1) * group.storeBytes / group.pages);
        if (number == group.pages / 2) {
            shard.passes(Step.HALF_RESTORED);
        }
    }
}
