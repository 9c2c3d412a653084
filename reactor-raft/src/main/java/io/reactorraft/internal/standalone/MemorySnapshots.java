package io.reactorraft.internal.standalone;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.SnapshotStore;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The snapshots of one group of one, in memory. Memory is not damaged as files are, so only the latest one is kept. */
public final class MemorySnapshots implements SnapshotStore {

    private final Map<String, List<ByteString>> contents = new ConcurrentHashMap<>();
    private final AtomicLong saves = new AtomicLong();
    private volatile @Nullable SnapshotMetadata latest;

    @Override
    public Mono<Void> open(Path directory, LogStore.Owner owner, LogStore log) {
        return Mono.empty();
    }

    @Override
    public Mono<SnapshotMetadata> latest(String groupId) {
        return Mono.fromSupplier(() -> latest);
    }

    @Override
    public Mono<SnapshotMetadata> save(SnapshotMetadata metadata, Flux<ByteBuffer> content) {
        return content.map(buffer -> ByteString.copyFrom(buffer.duplicate()))
                .collectList()
                .map(buffers -> {
                    String id = Long.toString(saves.incrementAndGet());
                    contents.put(id, buffers);
                    return metadata.toBuilder()
                            .setSnapshotId(id)
                            .setSizeBytes(
                                    buffers.stream().mapToLong(ByteString::size).sum())
                            .build();
                });
    }

    @Override
    public Mono<Long> marked(SnapshotMetadata snapshot) {
        return Mono.fromCallable(() -> {
            SnapshotMetadata before = latest;
            latest = snapshot;
            if (before != null && !before.equals(snapshot)) {
                contents.remove(before.getSnapshotId());
            }
            return snapshot.getIndex();
        });
    }

    @Override
    public Mono<Void> discard(SnapshotMetadata snapshot) {
        return Mono.fromRunnable(() -> {
            if (!snapshot.equals(latest)) {
                contents.remove(snapshot.getSnapshotId());
            }
        });
    }

    @Override
    public Flux<ByteBuffer> load(SnapshotMetadata snapshot) {
        return Mono.fromSupplier(() -> contents.get(snapshot.getSnapshotId()))
                .switchIfEmpty(Mono.error(
                        () -> new IllegalStateException("the snapshot at " + snapshot.getIndex() + " is gone")))
                .flatMapIterable(buffers -> buffers)
                .map(ByteString::asReadOnlyByteBuffer);
    }

    @Override
    public Mono<Void> close() {
        return Mono.fromRunnable(contents::clear);
    }
}
