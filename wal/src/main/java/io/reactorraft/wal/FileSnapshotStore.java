package io.reactorraft.wal;

import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.RaftSchedulers;
import io.reactorraft.spi.SnapshotStore;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.wal.internal.files.Disk;
import io.reactorraft.wal.internal.files.StoreThread;
import io.reactorraft.wal.internal.files.SystemErrors;
import io.reactorraft.wal.internal.snapshots.FirstStateFiles;
import io.reactorraft.wal.internal.snapshots.Measures;
import io.reactorraft.wal.internal.snapshots.SavedContent;
import io.reactorraft.wal.internal.snapshots.SnapshotDamagedException;
import io.reactorraft.wal.internal.snapshots.SnapshotReader;
import io.reactorraft.wal.internal.snapshots.SnapshotShelf;
import io.reactorraft.wal.internal.snapshots.SnapshotWriter;
import io.reactorraft.wal.internal.snapshots.StreamPlaces;
import io.reactorraft.wal.internal.snapshots.StreamPlaces.Turn;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Snapshots in files, {@code DATA_DIR/snapshots}, in the format that {@code server/docs/internals/log-format.md} describes.
 *
 * <p>Memory: a chunk and at most four buffers for each snapshot that is written, a chunk and its buffers twice for each that
 * is read, whatever their sizes.
 *
 * <p><b>Threads.</b> One of its own, {@code raft-snapshots-NODE}: all that touches a file is done there, in small steps, so
 * that several snapshots go on side by side. The thread lives until the store is closed. The content of a snapshot is called on
 * other threads, so a state machine that blocks holds up no other group.
 */
public final class FileSnapshotStore implements SnapshotStore {
    private static final Logger log = LoggerFactory.getLogger(FileSnapshotStore.class);
    private static final int BUFFERS_IN_FLIGHT = 4;

    /** Other groups may need a place in order to start. */
    private static final long IDLE_STREAM_MILLIS = 1_000;

    private final SnapshotConfig config;
    private final Disk disk;
    private final Set<AutoCloseable> streams = ConcurrentHashMap.newKeySet();
    private final StreamPlaces places;

    /** By group, how many requests were taken and have not ended. */
    private final Map<String, Integer> taken = new ConcurrentHashMap<>();

    private @Nullable Opened opened;
    private volatile boolean closed;

    /**
     * The resources of a store that has been opened.
     *
     * @param thread does all work on files
     * @param done once the directory is read
     * @param end ends the thread, which closes all files after its last task
     */
    private record Opened(
            Path root,
            SnapshotShelf shelf,
            FirstStateFiles firsts,
            Scheduler thread,
            Mono<Void> done,
            Mono<Void> end) {}

    /** A store with {@link SnapshotConfig#defaults}, as {@link java.util.ServiceLoader} makes it; inert until opened. */
    public FileSnapshotStore() {
        this(SnapshotConfig.defaults());
    }

    /** A store with limits of one's own; inert until opened. */
    public FileSnapshotStore(SnapshotConfig config) {
        this(config, Disk.REAL);
    }

    FileSnapshotStore(SnapshotConfig config, Disk disk) {
        this.config = config;
        this.disk = disk;
        this.places = new StreamPlaces(config.maxStreams());
    }

    @Override
    public Mono<Void> open(Path directory, LogStore.Owner owner, LogStore log) {
        return Mono.defer(() -> begin(directory, owner, log));
    }

    private synchronized Mono<Void> begin(Path directory, LogStore.Owner owner, LogStore log) {
        Opened current = opened;
        if (closed) {
            return Mono.error(closedException());
        }
        if (current != null) {
            return current.root.equals(directory)
                    ? current.done
                    : Mono.error(new IllegalStateException(
                            "this store is open in " + current.root + "; make another for " + directory));
        }
        SnapshotShelf shelf =
                new SnapshotShelf(directory, owner, log, config.chunkBytes(), config.reserveBytes(), disk);
        String name = "raft-snapshots-" + owner.nodeId();
        StoreThread executor = new StoreThread(name, this::closeStreams);
        Scheduler thread = Schedulers.fromExecutor(executor);
        Mono<Void> done = step(thread, shelf::open)
                .onErrorMap(FileSystemException.class, failed -> unreadable(directory, failed))
                .cache();
        Mono<Void> end = executor.end()
                .timeout(config.maxWait(), RaftSchedulers.timers())
                .doOnTerminate(shelf::close)
                .cache(); // goes on where nobody waits for it any more
        opened = new Opened(directory, shelf, new FirstStateFiles(directory, owner, log, disk), thread, done, end);
        return done;
    }

    @Override
    public Mono<SnapshotMetadata> latest(String groupId) {
        return onceOpen(
                        groupId,
                        store -> run(store.thread, () -> store.shelf.latest(groupId))
                                .onErrorMap(FileSystemException.class, failed -> unreadable(store.root, failed)))
                .singleOrEmpty();
    }

    @Override
    public Mono<SnapshotMetadata> save(SnapshotMetadata metadata, Flux<ByteBuffer> content) {
        return SavedContent.use(
                content,
                buffers -> onceOpen(
                                metadata.getGroupId(),
                                store -> stream(
                                        store,
                                        new Turn(false),
                                        () -> store.shelf.begin(metadata, streams.isEmpty()),
                                        (writer, turn) ->
                                                write(store, writer, turn, buffers, () -> store.shelf.finish(writer)),
                                        writer -> () -> store.shelf.discard(writer)))
                        .singleOrEmpty());
    }

    @Override
    public Mono<Void> saveFirstState(String groupId, String part, Flux<ByteBuffer> content) {
        return SavedContent.use(
                content,
                buffers -> onceOpen(
                                groupId,
                                store -> stream(
                                        store,
                                        new Turn(false),
                                        () -> store.firsts.begin(groupId, part),
                                        (writer, turn) -> write(
                                                        store, writer, turn, buffers, () -> store.firsts.finish(writer))
                                                .then(step(store.thread, store.firsts::syncNames)),
                                        writer -> writer::close))
                        .then());
    }

    @Override
    public Mono<Flux<ByteBuffer>> firstState(String groupId, String part) {
        Flux<ByteBuffer> content = onceOpen(groupId, store -> read(store, () -> store.firsts.read(groupId, part)));
        return onceOpen(groupId, store -> run(store.thread, () -> store.firsts.has(groupId, part) ? content : null))
                .singleOrEmpty();
    }

    @Override
    public Mono<Long> marked(SnapshotMetadata snapshot) {
        return onceOpen(snapshot.getGroupId(), store -> run(store.thread, () -> store.shelf.keepTwo(snapshot)))
                .singleOrEmpty();
    }

    @Override
    public Mono<Void> discard(SnapshotMetadata snapshot) {
        return onceOpen(snapshot.getGroupId(), store -> step(store.thread, () -> store.shelf.discard(snapshot)))
                .then();
    }

    @Override
    public Flux<ByteBuffer> load(SnapshotMetadata snapshot) {
        return onceOpen(
                snapshot.getGroupId(),
                store -> read(store, () -> new SnapshotReader(store.shelf.file(snapshot), config.chunkBytes()))
                        .onErrorResume(
                                error -> error instanceof SnapshotDamagedException
                                        || error instanceof NoSuchFileException,
                                damage -> cleanUp(store, () -> store.shelf.markDamaged(snapshot))
                                        .then(Mono.error(damage))));
    }

    @Override
    public Mono<Void> delete(String groupId) {
        return onceOpen(
                        groupId,
                        store -> step(store.thread, () -> {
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
        return store == null ? Mono.empty() : store.end;
    }

    private void closeStreams() throws Exception {
        places.fail(closedException());
        for (AutoCloseable stream : streams) {
            stream.close();
        }
    }

    /**
     * A content that emits nothing for a while loses its place until it goes on: the state machine may block. {@code finish} runs on the
     * store's thread.
     */
    private Mono<SnapshotMetadata> write(
            Opened store,
            SnapshotWriter writer,
            Turn turn,
            Flux<ByteBuffer> content,
            Callable<SnapshotMetadata> finish) {
        Sinks.Empty<Void> stoodStill = Sinks.empty();
        Disposable.Swap patience = Disposables.swap();
        Runnable awaitContent = () -> patience.update(freeWhenIdle(store, turn)
                .then(Mono.delay(config.maxWait().minus(idleTime()), RaftSchedulers.timers()))
                .subscribe(over -> stoodStill.tryEmitError(stoodStill()), stoodStill::tryEmitError));
        awaitContent.run();
        return content.publishOn(store.thread, BUFFERS_IN_FLIGHT)
                .concatMap(buffer -> {
                    patience.update(Disposables.disposed());
                    Mono<Void> placed = turn.hasPlace() ? Mono.empty() : place(store, turn);
                    return placed.then(Mono.defer(() -> append(store, writer, buffer)))
                            .doOnSuccess(done -> awaitContent.run());
                })
                .takeUntilOther(stoodStill.asMono())
                .doOnTerminate(patience::dispose)
                .doOnCancel(patience::dispose)
                .then(run(store.thread, () -> {
                    checkOpen();
                    SnapshotMetadata whole = finish.call();
                    streams.remove(writer);
                    places.end(turn);
                    return whole;
                }));
    }

    /** On the store's thread. Completes there, after the rest that the disk is owed. */
    private Mono<?> append(Opened store, SnapshotWriter writer, ByteBuffer buffer) {
        try {
            checkOpen();
            writer.write(buffer);
        } catch (IOException failed) {
            return Mono.error(failed);
        }
        Duration rest = writer.rest();
        return rest.isZero()
                ? Mono.empty()
                : Mono.delay(rest, RaftSchedulers.timers()).publishOn(store.thread);
    }

    private Flux<ByteBuffer> read(Opened store, Callable<SnapshotReader> open) {
        return stream(store, new Turn(true), open, (reader, turn) -> chunks(store, reader, turn), file -> file::close);
    }

    /** A subscriber that takes nothing for a while loses its place until it goes on: its {@code restore} may block for good. */
    private Flux<ByteBuffer> chunks(Opened store, SnapshotReader reader, Turn turn) {
        Disposable.Swap patience = Disposables.swap();
        Mono<List<ByteBuffer>> next = run(store.thread, () -> {
            List<ByteBuffer> buffers = chunk(reader);
            if (reader.ended()) {
                places.end(turn);
            } else {
                patience.update(freeWhenIdle(store, turn).subscribe(nothing -> {}, never -> {}));
            }
            return buffers;
        });
        return Mono.fromRunnable(() -> patience.update(Disposables.disposed()))
                .then(place(store, turn))
                .then(next)
                .repeat(() -> !reader.ended())
                .doFinally(end -> patience.dispose())
                .concatMapIterable(buffers -> buffers, 1);
    }

    /** Gives the stream's place to others, unless it is cancelled in time. Never fails. */
    private Mono<Void> freeWhenIdle(Opened store, Turn turn) {
        return Mono.delay(idleTime(), RaftSchedulers.timers()).then(cleanUp(store, () -> places.free(turn)));
    }

    private Duration idleTime() {
        return Duration.ofMillis(Math.min(config.maxWait().toMillis(), IDLE_STREAM_MILLIS));
    }

    /** The next buffers, a chunk of them: a step for each would cost more than reading it, where they are small. */
    private List<ByteBuffer> chunk(SnapshotReader reader) throws IOException {
        checkOpen();
        List<ByteBuffer> buffers = new ArrayList<>();
        for (long until = reader.offset() + config.chunkBytes(); reader.offset() < until; ) {
            ByteBuffer buffer = reader.next();
            if (buffer == null) {
                reader.close();
                streams.remove(reader);
                break;
            }
            buffers.add(buffer);
        }
        return buffers;
    }

    /**
     * Opens a file as soon as fewer are open than may be at a time: no group's snapshot may fail because of those of others.
     *
     * @param abort what is to be done with the file after an error or a cancel
     */
    private <S extends AutoCloseable, T> Flux<T> stream(
            Opened store,
            Turn turn,
            Callable<S> open,
            BiFunction<S, Turn, Publisher<T>> use,
            Function<S, Disk.Step> abort) {
        AtomicReference<@Nullable S> begun = new AtomicReference<>();
        Mono<S> inTurn = place(store, turn).then(run(store.thread, () -> {
            checkOpen();
            if (!turn.isOver()) {
                S file = open.call();
                streams.add(file);
                begun.set(file);
            }
            return begun.get();
        }));
        Mono<Void> aborted = cleanUp(store, () -> {
            places.end(turn);
            S file = begun.get();
            if (file != null) {
                streams.remove(file);
                abort.apply(file).run();
            }
        });
        return Flux.usingWhen(
                Mono.just(begun),
                any -> inTurn.flatMapMany(file -> use.apply(file, turn)),
                any -> Mono.empty(),
                (any, error) -> aborted,
                any -> aborted);
    }

    /** Completes on the store's thread, once the stream has a place. */
    private Mono<Void> place(Opened store, Turn turn) {
        return Mono.<Void>create(sink -> store.thread.schedule(() -> places.await(turn, sink)))
                .onErrorMap(RejectedExecutionException.class, ended -> closedException());
    }

    /** Where this fails, the error that ended the stream is still the one to be told. */
    private Mono<Void> cleanUp(Opened store, Disk.Step work) {
        return step(store.thread, work).onErrorResume(failed -> {
            if (!closed) { // else the store has closed its files itself
                log.warn("what is left of a snapshot in {} goes at the next start: {}", store.root, failed.toString());
            }
            return Mono.empty();
        });
    }

    private static Mono<Void> step(Scheduler thread, Disk.Step work) {
        return run(thread, () -> {
            work.run();
            return null;
        });
    }

    /**
     * Does the work on the store's thread, in the order of the subscriptions. A cancel does not stop it: it would interrupt the
     * thread, which closes the file that is being read or written.
     */
    private static <T> Mono<T> run(Scheduler thread, Callable<@Nullable T> work) {
        return Mono.<T>create(sink -> thread.schedule(() -> {
                    try {
                        sink.success(work.call());
                    } catch (Exception | Error failed) {
                        sink.error(failed);
                    }
                }))
                .onErrorMap(RejectedExecutionException.class, ended -> closedException());
    }

    /** Does the work once the store is open. What waits takes memory, so too much of one group is refused. */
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
            throw closedException();
        }
        if (store == null) {
            throw new IllegalStateException("the snapshot store is not open: call open() first");
        }
        return store;
    }

    private void checkOpen() {
        if (closed) {
            throw closedException();
        }
    }

    private static StartRefusedException unreadable(Path root, FileSystemException failed) {
        return new StartRefusedException(
                StartRefusedException.Kind.UNWRITABLE,
                "the snapshots in " + root + " cannot be read or written: " + SystemErrors.explain(failed),
                failed);
    }

    private TimeoutException stoodStill() {
        return new TimeoutException("the snapshot's content stood still for " + config.maxWait() + " (maxWait)");
    }

    private static IllegalStateException closedException() {
        return new IllegalStateException("the snapshot store is closed");
    }
}
