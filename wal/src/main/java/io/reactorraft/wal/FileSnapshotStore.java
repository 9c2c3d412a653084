package io.reactorraft.wal;

import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.SnapshotStore;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spi.internal.RaftSchedulers;
import io.reactorraft.wal.internal.files.Disk;
import io.reactorraft.wal.internal.files.SystemErrors;
import io.reactorraft.wal.internal.snapshots.FirstStateFiles;
import io.reactorraft.wal.internal.snapshots.Measures;
import io.reactorraft.wal.internal.snapshots.SavedContent;
import io.reactorraft.wal.internal.snapshots.SnapshotDamagedException;
import io.reactorraft.wal.internal.snapshots.SnapshotReader;
import io.reactorraft.wal.internal.snapshots.SnapshotShelf;
import io.reactorraft.wal.internal.snapshots.SnapshotStreams;
import io.reactorraft.wal.internal.snapshots.StreamPlaces.Turn;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Stores snapshots as files in {@code DATA_DIR/snapshots}. The format is described in
 * {@code server/docs/internals/formats.md}.
 *
 * <p><b>Memory</b> does not depend on the size of a snapshot. Each write holds one chunk and at most four buffers. Each read holds one
 * chunk, and up to two chunks' worth of buffers.
 *
 * <p><b>Threads.</b> All file access runs on the thread {@code raft-snapshots-NODE}, which lives until the store is closed. It works in
 * small steps, so several snapshots make progress concurrently. The state machine's snapshot publisher is called on other threads, so a
 * state machine that blocks does not delay other groups.
 */
public final class FileSnapshotStore implements SnapshotStore {
    private static final Logger LOG = LoggerFactory.getLogger(FileSnapshotStore.class);

    private final SnapshotConfig config;
    private final Disk disk;

    /** The number of unfinished requests of each group. */
    private final Map<String, Integer> taken = new ConcurrentHashMap<>();

    private @Nullable Opened opened;
    private boolean closed;

    /**
     * The resources of an open snapshot store. {@code done} completes once the directory has been read, and {@code end} stops the thread.
     */
    private record Opened(
            Path root,
            SnapshotShelf shelf,
            FirstStateFiles firsts,
            SnapshotStreams streams,
            Mono<Void> done,
            Mono<Void> end) {}

    /** Creates a snapshot store with {@link SnapshotConfig#defaults}, idle until it is opened. Used by {@link java.util.ServiceLoader}. */
    public FileSnapshotStore() {
        this(SnapshotConfig.defaults());
    }

    /** Creates a snapshot store with custom limits, which does nothing until it is opened. */
    public FileSnapshotStore(SnapshotConfig config) {
        this(config, Disk.REAL);
    }

    FileSnapshotStore(SnapshotConfig config, Disk disk) {
        this.config = config;
        this.disk = disk;
    }

    @Override
    public Mono<Void> open(Path directory, LogStore.Owner owner, LogStore log) {
        return Mono.defer(() -> begin(directory, owner, log));
    }

    private synchronized Mono<Void> begin(Path directory, LogStore.Owner owner, LogStore log) {
        Opened current = opened;
        if (closed) {
            return Mono.error(SnapshotStreams.closedException());
        }
        if (current != null) {
            return current.root.equals(directory)
                    ? current.done
                    : Mono.error(new IllegalStateException(
                            "this store is open in " + current.root + "; make another for " + directory));
        }
        SnapshotShelf shelf =
                new SnapshotShelf(directory, owner, log, config.chunkBytes(), config.reserveBytes(), disk);
        SnapshotStreams streams = new SnapshotStreams(
                directory, owner.nodeId(), config.maxStreams(), config.chunkBytes(), config.maxWait(), LOG);
        Mono<Void> done = streams.step(shelf::open)
                .onErrorMap(FileSystemException.class, failed -> unreadable(directory, failed))
                .cache();
        Mono<Void> end = streams.end()
                .timeout(config.maxWait(), RaftSchedulers.timers())
                .doOnTerminate(shelf::close)
                .cache(); // continues even if the subscriber cancels
        opened = new Opened(directory, shelf, new FirstStateFiles(directory, owner, log, disk), streams, done, end);
        return done;
    }

    @Override
    public Mono<SnapshotMetadata> latest(String groupId) {
        return onceOpen(
                        groupId,
                        store -> store.streams
                                .run(() -> store.shelf.latest(groupId))
                                .onErrorMap(FileSystemException.class, failed -> unreadable(store.root, failed)))
                .singleOrEmpty();
    }

    @Override
    public Mono<SnapshotMetadata> save(SnapshotMetadata metadata, Flux<ByteBuffer> content) {
        return SavedContent.use(
                content,
                buffers -> onceOpen(
                                metadata.getGroupId(),
                                store -> store.streams.stream(
                                        new Turn(false),
                                        () -> store.shelf.begin(metadata, store.streams.isEmpty()),
                                        (writer, turn) -> store.streams.write(
                                                writer, turn, buffers, () -> store.shelf.finish(writer)),
                                        writer -> () -> store.shelf.discard(writer)))
                        .singleOrEmpty());
    }

    @Override
    public Mono<Void> saveFirstState(String groupId, String part, Flux<ByteBuffer> content) {
        return SavedContent.use(
                content,
                buffers -> onceOpen(
                                groupId,
                                store -> store.streams.stream(
                                        new Turn(false),
                                        () -> store.firsts.begin(groupId, part),
                                        (writer, turn) -> store.streams
                                                .write(writer, turn, buffers, () -> store.firsts.finish(writer))
                                                .then(store.streams.step(store.firsts::syncNames)),
                                        writer -> writer::close))
                        .then());
    }

    @Override
    public Mono<Flux<ByteBuffer>> firstState(String groupId, String part) {
        Flux<ByteBuffer> content =
                onceOpen(groupId, store -> store.streams.read(() -> store.firsts.read(groupId, part)));
        return onceOpen(groupId, store -> store.streams.run(() -> store.firsts.has(groupId, part) ? content : null))
                .singleOrEmpty();
    }

    @Override
    public Mono<Long> marked(SnapshotMetadata snapshot) {
        return onceOpen(snapshot.getGroupId(), store -> store.streams.run(() -> store.shelf.keepTwo(snapshot)))
                .singleOrEmpty();
    }

    @Override
    public Mono<Void> discard(SnapshotMetadata snapshot) {
        return onceOpen(snapshot.getGroupId(), store -> store.streams.step(() -> store.shelf.discard(snapshot)))
                .then();
    }

    @Override
    public Flux<ByteBuffer> load(SnapshotMetadata snapshot) {
        return onceOpen(
                snapshot.getGroupId(),
                store -> store.streams
                        .read(() -> new SnapshotReader(store.shelf.file(snapshot), config.chunkBytes()))
                        .onErrorResume(
                                error -> error instanceof SnapshotDamagedException
                                        || error instanceof NoSuchFileException,
                                damage -> store.streams
                                        .cleanUp(() -> store.shelf.markDamaged(snapshot))
                                        .then(Mono.error(damage))));
    }

    @Override
    public Mono<Void> delete(String groupId) {
        return onceOpen(
                        groupId,
                        store -> store.streams.step(() -> {
                            store.shelf.delete(groupId);
                            store.firsts.delete(groupId);
                        }))
                .then();
    }

    @Override
    public Mono<Space> space(Path folder) {
        return Measures.space(folder, disk, config.reserveBytes());
    }

    @Override
    public Mono<Long> sizeOf(Path folder) {
        return Measures.sizeOf(folder);
    }

    @Override
    public Mono<Void> close() {
        return Mono.defer(this::shut);
    }

    private synchronized Mono<Void> shut() {
        closed = true;
        Opened store = opened;
        if (store == null) {
            return Mono.empty();
        }
        store.streams.markClosed();
        return store.end;
    }

    /** Runs a request once the snapshot store is open. Waiting requests use memory, so their number is limited for each group. */
    private <T> Flux<T> onceOpen(String groupId, Function<Opened, Publisher<T>> work) {
        return Flux.using(
                () -> taken.merge(groupId, 1, Integer::sum),
                place -> {
                    Opened store = store();
                    return place <= (long) config.maxStreams() + config.maxQueued()
                            ? store.done.thenMany(work.apply(store))
                            : Mono.error(new IllegalStateException("the snapshot store does " + config.maxStreams()
                                    + " things at a time (maxStreams), and " + config.maxQueued()
                                    + " wait (maxQueued) for group " + groupId + "; try later"));
                },
                place -> taken.computeIfPresent(groupId, (id, count) -> count == 1 ? null : count - 1));
    }

    private synchronized Opened store() {
        Opened store = opened;
        if (closed) {
            throw SnapshotStreams.closedException();
        }
        if (store == null) {
            throw new IllegalStateException("the snapshot store is not open: call open() first");
        }
        return store;
    }

    private static StartRefusedException unreadable(Path root, FileSystemException failed) {
        return new StartRefusedException(
                StartRefusedException.Kind.UNWRITABLE,
                "the snapshots in " + root + " cannot be read or written: " + SystemErrors.explain(failed),
                failed);
    }
}
