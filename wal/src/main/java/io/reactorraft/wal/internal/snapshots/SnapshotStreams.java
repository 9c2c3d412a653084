package io.reactorraft.wal.internal.snapshots;

import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.internal.RaftSchedulers;
import io.reactorraft.wal.internal.files.Disk;
import io.reactorraft.wal.internal.files.StoreThread;
import io.reactorraft.wal.internal.snapshots.StreamPlaces.Turn;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Owns the thread of a snapshot store, and streams snapshots to and from files on it. Each step reads or writes little, so that several
 * snapshots make progress concurrently. {@link StreamPlaces} limits how many streams are active.
 */
public final class SnapshotStreams {
    private static final int BUFFERS_IN_FLIGHT = 4;

    /** After this time, an idle snapshot stream stops counting towards {@code maxStreams}, so that it cannot keep groups from starting. */
    private static final long IDLE_STREAM_MILLIS = 1_000;

    private final Path root;
    private final int chunkBytes;
    private final Duration maxWait;
    private final Logger log;
    private final StoreThread executor;
    private final Scheduler thread;
    private final Set<AutoCloseable> streams = ConcurrentHashMap.newKeySet();
    private final StreamPlaces places;
    private volatile boolean closed;

    public SnapshotStreams(Path root, String nodeId, int maxStreams, int chunkBytes, Duration maxWait, Logger log) {
        this.root = root;
        this.chunkBytes = chunkBytes;
        this.maxWait = maxWait;
        this.log = log;
        this.places = new StreamPlaces(maxStreams);
        this.executor = new StoreThread("raft-snapshots-" + nodeId, this::closeStreams);
        this.thread = Schedulers.fromExecutor(executor);
    }

    public boolean isEmpty() {
        return streams.isEmpty();
    }

    /** Makes every snapshot read and write fail at its next step. */
    public void markClosed() {
        closed = true;
    }

    /** Stops the snapshot store's thread on subscription. The thread closes all files after its last task. */
    public Mono<Void> end() {
        return executor.end();
    }

    private void closeStreams() throws Exception {
        places.fail(closedException());
        for (AutoCloseable stream : streams) {
            stream.close();
        }
    }

    /**
     * Writes the content, and then runs {@code finish} on the snapshot store's thread. The state machine may block, so a stream whose
     * content stalls releases its concurrency slot until the next buffer arrives.
     */
    public Mono<SnapshotMetadata> write(
            SnapshotWriter writer, Turn turn, Flux<ByteBuffer> content, Callable<SnapshotMetadata> finish) {
        Sinks.Empty<Void> stoodStill = Sinks.empty();
        Disposable.Swap patience = Disposables.swap();
        Runnable awaitContent = () -> patience.update(freeWhenIdle(turn)
                .then(Mono.delay(maxWait.minus(idleTime()), RaftSchedulers.timers()))
                .subscribe(over -> stoodStill.tryEmitError(stoodStill()), stoodStill::tryEmitError));
        awaitContent.run();
        return content.publishOn(thread, BUFFERS_IN_FLIGHT)
                .concatMap(buffer -> {
                    patience.update(Disposables.disposed());
                    Mono<Void> placed = turn.hasPlace() ? Mono.empty() : place(turn);
                    return placed.then(Mono.defer(() -> append(writer, buffer)))
                            .doOnSuccess(done -> awaitContent.run());
                })
                .takeUntilOther(stoodStill.asMono())
                .doOnTerminate(patience::dispose)
                .doOnCancel(patience::dispose)
                .then(run(() -> {
                    checkOpen();
                    SnapshotMetadata whole = finish.call();
                    streams.remove(writer);
                    places.end(turn);
                    return whole;
                }));
    }

    /** Writes one buffer on the snapshot store's thread. Completes on that thread, after any pause that throttles the writer. */
    private Mono<?> append(SnapshotWriter writer, ByteBuffer buffer) {
        try {
            checkOpen();
            writer.write(buffer);
        } catch (IOException failed) {
            return Mono.error(failed);
        }
        Duration rest = writer.rest();
        return rest.isZero()
                ? Mono.empty()
                : Mono.delay(rest, RaftSchedulers.timers()).publishOn(thread);
    }

    public Flux<ByteBuffer> read(Callable<SnapshotReader> open) {
        return stream(new Turn(true), open, (reader, turn) -> chunks(reader, turn), file -> file::close);
    }

    /**
     * Emits the file's buffers. A stream without demand releases its concurrency slot, because the subscriber's {@code restore} may block
     * forever.
     */
    private Flux<ByteBuffer> chunks(SnapshotReader reader, Turn turn) {
        Disposable.Swap patience = Disposables.swap();
        Mono<List<ByteBuffer>> next = run(() -> {
            List<ByteBuffer> buffers = chunk(reader);
            if (reader.ended()) {
                places.end(turn);
            } else {
                patience.update(freeWhenIdle(turn).subscribe(nothing -> {}, never -> {}));
            }
            return buffers;
        });
        return Mono.fromRunnable(() -> patience.update(Disposables.disposed()))
                .then(place(turn))
                .then(next)
                .repeat(() -> !reader.ended())
                .doFinally(end -> patience.dispose())
                .concatMapIterable(buffers -> buffers, 1);
    }

    /** Releases the stream's concurrency slot after the idle time, unless cancelled first. Never fails. */
    private Mono<Void> freeWhenIdle(Turn turn) {
        return Mono.delay(idleTime(), RaftSchedulers.timers()).then(cleanUp(() -> places.free(turn)));
    }

    private Duration idleTime() {
        return Duration.ofMillis(Math.min(maxWait.toMillis(), IDLE_STREAM_MILLIS));
    }

    /** Reads about one chunk of buffers. For small buffers, a separate task for each would cost more than the read itself. */
    private List<ByteBuffer> chunk(SnapshotReader reader) throws IOException {
        checkOpen();
        List<ByteBuffer> buffers = new ArrayList<>();
        for (long until = reader.offset() + chunkBytes; reader.offset() < until; ) {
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
     * Waits for a free concurrency slot, and then opens and uses a file. It waits so that a snapshot never fails because of other groups'
     * snapshots.
     *
     * @param abort cleans up the file after an error or a cancellation
     */
    public <S extends AutoCloseable, T> Flux<T> stream(
            Turn turn, Callable<S> open, BiFunction<S, Turn, Publisher<T>> use, Function<S, Disk.Step> abort) {
        AtomicReference<@Nullable S> begun = new AtomicReference<>();
        Mono<S> inTurn = place(turn).then(run(() -> {
            checkOpen();
            if (!turn.isOver()) {
                S file = open.call();
                streams.add(file);
                begun.set(file);
            }
            return begun.get();
        }));
        Mono<Void> aborted = cleanUp(() -> {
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

    /** Completes on the snapshot store's thread once the stream has a concurrency slot. */
    private Mono<Void> place(Turn turn) {
        return Mono.<Void>create(sink -> thread.schedule(() -> places.await(turn, sink)))
                .onErrorMap(RejectedExecutionException.class, ended -> closedException());
    }

    /** Runs a cleanup step. A failure is only logged, so that the subscriber still gets the error that ended the stream. */
    public Mono<Void> cleanUp(Disk.Step work) {
        return step(work).onErrorResume(failed -> {
            if (!closed) { // a closed snapshot store has already closed its files
                log.warn("what is left of a snapshot in {} goes at the next start: {}", root, failed.toString());
            }
            return Mono.empty();
        });
    }

    public Mono<Void> step(Disk.Step work) {
        return run(() -> {
            work.run();
            return null;
        });
    }

    /**
     * Runs a file operation on the snapshot store's thread, in subscription order. Cancelling does not stop the operation, because an
     * interrupt would close the file that is being read or written.
     */
    public <T> Mono<T> run(Callable<@Nullable T> work) {
        return Mono.<T>create(sink -> thread.schedule(() -> {
                    try {
                        sink.success(work.call());
                    } catch (Exception | Error failed) {
                        sink.error(failed);
                    }
                }))
                .onErrorMap(RejectedExecutionException.class, ended -> closedException());
    }

    private void checkOpen() {
        if (closed) {
            throw closedException();
        }
    }

    private TimeoutException stoodStill() {
        return new TimeoutException("the snapshot's content stood still for " + maxWait + " (maxWait)");
    }

    public static IllegalStateException closedException() {
        return new IllegalStateException("the snapshot store is closed");
    }
}
