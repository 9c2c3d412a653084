package io.reactorraft.simulation.hosts;

import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.SnapshotStore;
import io.reactorraft.testkit.internal.memory.InMemorySnapshotStore;
import io.reactorraft.testkit.internal.processes.SimulatedProcess;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** The snapshots of one process. They take room on the {@link Disk}, and leave its reserve free, as real files do. */
final class DiskSnapshots implements SnapshotStore {
    private final Host host;
    private final Disk disk;
    private final InMemorySnapshotStore store;
    private final SimulatedProcess process;
    private final Scheduler thread;
    private boolean isOpen;

    DiskSnapshots(Host host) {
        this.host = host;
        this.disk = host.disk();
        this.store = new InMemorySnapshotStore(disk.content);
        this.process = host.process();
        this.thread = process.newThread();
    }

    /** Only the first call removes the files that a crash has left. Later, such a file may be about to be marked. */
    @Override
    public Mono<Void> open(Path directory, LogStore.Owner owner, LogStore log) {
        return Mono.defer(() -> {
            if (isOpen) {
                return Mono.empty();
            }
            isOpen = true;
            disk.files.removeIf(file -> {
                SnapshotMetadata mark = log.snapshotMark(file.getGroupId());
                return (file.getIndex() >= mark.getIndex() || mark.getThinFormat() > 0) && !isSame(file, mark);
            });
            return store.open(directory, owner, log);
        });
    }

    private static boolean isSame(SnapshotMetadata one, SnapshotMetadata other) {
        return one.getSnapshotId().equals(other.getSnapshotId());
    }

    @Override
    public Mono<SnapshotMetadata> latest(String groupId) {
        return store.latest(groupId);
    }

    @Override
    public Mono<SnapshotMetadata> save(SnapshotMetadata metadata, Flux<ByteBuffer> content) {
        if (metadata.getThinFormat() > 0) {
            return store.save(metadata, content).publishOn(thread);
        }
        return Mono.defer(() -> {
            host.scene.rules.writesFile(host, metadata);
            long[] written = {0};
            Flux<ByteBuffer> counted = content.handle((buffer, sink) -> {
                if (disk.freeBytes() - buffer.remaining() < Disk.RESERVE_BYTES) {
                    host.scene.rules.disturb();
                    sink.error(new IOException("there is no room for a snapshot on " + host.id));
                } else {
                    written[0] += buffer.remaining();
                    disk.unfinishedFileBytes += buffer.remaining();
                    sink.next(buffer);
                }
            });
            return store.save(metadata, counted)
                    .doOnNext(disk.files::add)
                    .doFinally(end -> disk.unfinishedFileBytes -= process.isRunning() ? written[0] : 0)
                    .publishOn(thread);
        });
    }

    /** A full snapshot keeps the one before it. A thin one keeps no file. */
    @Override
    public Mono<Long> marked(SnapshotMetadata mark) {
        return store.marked(mark)
                .doOnNext(older -> disk.files.removeIf(file -> file.getGroupId().equals(mark.getGroupId())
                        && file.getIndex() <= mark.getIndex()
                        && !isSame(file, mark)
                        && (mark.getThinFormat() > 0 || file.getIndex() != older)))
                .subscribeOn(thread);
    }

    @Override
    public Mono<Void> discard(SnapshotMetadata snapshot) {
        return store.discard(snapshot)
                .then(store.load(snapshot).hasElements().onErrorReturn(false))
                .doOnNext(isThere -> disk.files.removeIf(file -> !isThere && isSame(file, snapshot)))
                .then()
                .subscribeOn(thread);
    }

    @Override
    public Flux<ByteBuffer> load(SnapshotMetadata snapshot) {
        return store.load(snapshot);
    }

    @Override
    public Mono<Void> saveFirstState(String groupId, String part, Flux<ByteBuffer> content) {
        return store.saveFirstState(groupId, part, content);
    }

    @Override
    public Mono<Flux<ByteBuffer>> firstState(String groupId, String part) {
        return store.firstState(groupId, part);
    }

    @Override
    public Mono<Void> delete(String groupId) {
        return store.delete(groupId)
                .doOnSuccess(
                        done -> disk.files.removeIf(file -> file.getGroupId().equals(groupId)));
    }

    @Override
    public Mono<Space> space(Path folder) {
        return Mono.fromSupplier(() -> new Space(host.id, disk.measure(), Disk.TOTAL_BYTES, Disk.RESERVE_BYTES))
                .subscribeOn(thread);
    }

    @Override
    public Mono<Long> sizeOf(Path folder) {
        Group group = host.scene.group(folder.getFileName().toString());
        return Mono.fromSupplier(() -> disk.stores.getOrDefault(group, 0L)).subscribeOn(thread);
    }

    @Override
    public Mono<Void> close() {
        return store.close();
    }
}
