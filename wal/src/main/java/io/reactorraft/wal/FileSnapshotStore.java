package io.reactorraft.wal;

import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.RaftSchedulers;
import io.reactorraft.spi.SnapshotStore;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.wal.internal.files.Disk;
import io.reactorraft.wal.internal.files.StoreThread;
import io.reactorraft.wal.internal.files.SystemErrors;
import io.reactorraft.wal.internal.snapshots.SnapshotDamagedException;
import io.reactorraft.wal.internal.snapshots.SnapshotReader;
import io.reactorraft.wal.internal.snapshots.SnapshotShelf;
import io.reactorraft.wal.internal.snapshots.SnapshotWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Snapshots in files, {@code DATA_DIR/snapshots}, in the format that {@code server/docs/internals/log-format.md} describes.
 *
 * <p>Memory: a chunk and at most four buffers for each snapshot that is written, a chunk and its buffers twice for each that
 * is read, whatever their sizes.
 *
 * <p><b>Threads.</b> One of its own, {@code raft-snapshots-NODE}: all that touches a file is done there, in small steps, so
 * that several snapshots go on side by side. The thread lives until the store is closed.
 */
public final class FileSnapshotStore implements SnapshotStore {
    private static final Logger log = LoggerFactory.getLogger(FileSnapshotStore.class);
    private static final int BUFFERS_IN_FLIGHT = 4;
    private static final Duration AGAIN = Duration.ofMillis(100);

    private final SnapshotConfig config;
    private final Disk disk;
    private final Set<AutoCloseable> streams = ConcurrentHashMap.newKeySet();
    private final AtomicInteger taken = new AtomicInteger();
    private @Nullable Opened opened;
    private volatile boolean closed;

    /**
     * What exists from opening on.
     *
     * @param thread does all work on files
     * @param done once the directory is read
     * @param end ends the thread, which closes all files after its last task
     */
    private record Opened(Path root, SnapshotShelf shelf, Scheduler thread, Mono<Void> done, Mono<Void> end) {}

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
        opened = new Opened(directory, shelf, thread, done, end);
        return done;
    }

    @Override
    public Mono<SnapshotMetadata> latest(String groupId) {
        return onceOpen(store -> run(store.thread, () -> store.shelf.latest(groupId))
                        .onErrorMap(FileSystemException.class, failed -> unreadable(store.root, failed)))
                .singleOrEmpty();
    }

    @Override
    public Mono<SnapshotMetadata> save(SnapshotMetadata metadata, Flux<ByteBuffer> content) {
        return onceOpen(store -> stream(
                        store,
                        () -> store.shelf.begin(metadata, streams.isEmpty()),
                        writer -> write(store, writer, content),
                        writer -> () -> store.shelf.discard(writer)))
                .singleOrEmpty();
    }

    @Override
    public Mono<Long> marked(SnapshotMetadata snapshot) {
        return onceOpen(store -> run(store.thread, () -> store.shelf.keepTwo(snapshot)))
                .singleOrEmpty();
    }

    @Override
    public Mono<Void> discard(SnapshotMetadata snapshot) {
        return onceOpen(store -> step(store.thread, () -> store.shelf.discard(snapshot)))
                .then();
    }

    @Override
    public Flux<ByteBuffer> load(SnapshotMetadata snapshot) {
        return onceOpen(store -> stream(
                        store,
                        () -> new SnapshotReader(store.shelf.file(snapshot), config.chunkBytes()),
                        reader -> run(store.thread, () -> chunk(reader))
                                .repeat(() -> !reader.ended())
                                .concatMapIterable(buffers -> buffers, 1),
                        reader -> reader::close)
                .onErrorResume(
                        error -> error instanceof SnapshotDamagedException || error instanceof NoSuchFileException,
                        damage -> cleanUp(store, () -> store.shelf.markDamaged(snapshot))
                                .then(Mono.error(damage))));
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
        for (AutoCloseable stream : streams) {
            stream.close();
        }
    }

    private Mono<SnapshotMetadata> write(Opened store, SnapshotWriter writer, Flux<ByteBuffer> content) {
        return content.cancelOn(RaftSchedulers.offTimers())
                .timeout(config.maxWait(), Mono.error(this::stoodStill), RaftSchedulers.timers())
                .publishOn(store.thread, BUFFERS_IN_FLIGHT)
                .concatMap(buffer -> {
                    try {
                        checkOpen();
                        writer.write(buffer);
                    } catch (IOException failed) {
                        throw Exceptions.propagate(failed);
                    }
                    Duration rest = writer.rest();
                    return rest.isZero()
                            ? Mono.empty()
                            : Mono.delay(rest, RaftSchedulers.timers()).publishOn(store.thread);
                })
                .then(run(store.thread, () -> {
                    checkOpen();
                    SnapshotMetadata whole = writer.finish();
                    store.shelf.add(whole);
                    streams.remove(writer);
                    return whole;
                }));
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
            Opened store, Callable<S> open, Function<S, Publisher<T>> use, Function<S, Disk.Step> abort) {
        AtomicReference<@Nullable S> begun = new AtomicReference<>();
        AtomicBoolean isAborted = new AtomicBoolean(); // a cancel may overtake the opening
        Mono<S> inTurn = run(store.thread, () -> {
                    checkOpen();
                    if (!isAborted.get() && streams.size() < config.maxStreams()) {
                        S file = open.call();
                        streams.add(file);
                        begun.set(file);
                    }
                    return begun.get();
                })
                .repeatWhenEmpty(again -> again.concatMap(attempt -> Mono.delay(AGAIN, RaftSchedulers.timers())));
        Mono<Void> aborted = cleanUp(store, () -> {
            isAborted.set(true);
            S file = begun.get();
            if (file != null) {
                streams.remove(file);
                abort.apply(file).run();
            }
        });
        return Flux.usingWhen(
                Mono.just(begun),
                any -> inTurn.flatMapMany(use),
                any -> Mono.empty(),
                (any, error) -> aborted,
                any -> aborted);
    }

    /** Where this fails, the error that ended the stream is still the one to be told. */
    private static Mono<Void> cleanUp(Opened store, Disk.Step work) {
        return step(store.thread, work).onErrorResume(failed -> {
            log.warn("what is left of a snapshot in {} goes at the next start: {}", store.root, failed.toString());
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

    /** Does the work once the store is open. What waits takes memory, so too much of it is refused. */
    private <T> Flux<T> onceOpen(Function<Opened, Publisher<T>> work) {
        return Flux.using(
                taken::incrementAndGet,
                place -> {
                    Opened store = store();
                    return place <= (long) config.maxStreams() + config.maxQueued()
                            ? store.done.thenMany(work.apply(store))
                            : Mono.error(new IllegalStateException("the snapshot store does " + config.maxStreams()
                                    + " things at a time (maxStreams), and " + config.maxQueued()
                                    + " wait (maxQueued); try later"));
                },
                place -> taken.decrementAndGet());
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
