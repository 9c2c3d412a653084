package io.reactorraft.internal.apply;

import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.state.ReplicatedState;
import io.reactorraft.internal.threads.SerialQueue;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.Metric;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Replaces the state with snapshots, one at a time. If several snapshots arrive meanwhile, only the newest is loaded.
 *
 * <p><b>Threads.</b> The apply thread, which the state machine may block; {@link #recover} may be subscribed to on any.
 */
public final class SnapshotRestore {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotRestore.class);

    /** Buffers of a snapshot that are read ahead of the state machine; each is as large as the one who wrote it made it. */
    public static final int BUFFERS_AHEAD = 16;

    private final NodeContext node;
    private final ReplicatedState state;
    private final SerialQueue applyThread;
    private final Consumer<SnapshotMetadata> restored;
    private final Consumer<Throwable> failed;
    private final StoreLoading store;
    private final FirstStates firstStates;
    private final Disposable.Swap work = Disposables.swap();
    private @Nullable SnapshotMetadata loading;
    private @Nullable SnapshotMetadata next;
    private volatile @Nullable Long sinceNanos;
    private volatile long loadedBytes;

    /**
     * Loads nothing yet.
     *
     * @param restored is told that the state is that of this snapshot, and no other one waits
     * @param failed is told why one cannot be loaded; half a state is left
     */
    SnapshotRestore(
            NodeContext node,
            ReplicatedState state,
            StoreCommits commits,
            SerialQueue applyThread,
            Consumer<SnapshotMetadata> restored,
            Consumer<Throwable> failed) {
        this.node = node;
        this.state = state;
        this.applyThread = applyThread;
        this.restored = restored;
        this.failed = failed;
        this.store = new StoreLoading(node, state, commits, applyThread);
        this.firstStates = new FirstStates(node, state.machines(), applyThread);
    }

    /** What a start restores where no snapshot has a state machine's state. */
    FirstStates firstStates() {
        return firstStates;
    }

    /** What a start begins with. */
    public StoreLoading store() {
        return store;
    }

    /** See {@link FirstStates#establish}. */
    public Mono<Void> establishFirstStates(SnapshotMetadata snapshot) {
        return firstStates.establish(snapshot, store.contentOf(snapshot));
    }

    boolean isUnderWay() {
        return loading != null;
    }

    /** Whether a snapshot takes long to replace the state. It may never end: the state machine has a Mono for that. Any thread. */
    public boolean takesLong(long nowNanos) {
        Long since = sinceNanos;
        return since != null && nowNanos - since > node.config().slowApply().toNanos();
    }

    /** Before anything else: brings the state to where a snapshot has it. */
    Mono<Void> recover(SnapshotMetadata snapshot) {
        sinceNanos = node.nanoTime();
        return Mono.defer(() -> {
                    loading = snapshot;
                    return load(snapshot);
                })
                .subscribeOn(applyThread)
                .then(Mono.fromRunnable(this::loadsNoMore));
    }

    private void loadsNoMore() {
        loading = null;
        sinceNanos = null;
        loadedBytes = 0;
    }

    /** The snapshot is marked: it takes the place of all state. */
    void begin(SnapshotMetadata snapshot) {
        sinceNanos = node.nanoTime();
        if (loading != null) {
            next = snapshot;
            return;
        }
        loading = snapshot;
        LOG.info("{} restores the snapshot at index {}", node.settings().logPrefix(), snapshot.getIndex());
        long begun = node.nanoTime();
        work.update(load(snapshot).subscribe(nothing -> {}, this::notLoaded, () -> loaded(snapshot, begun)));
    }

    private Mono<Void> load(SnapshotMetadata snapshot) {
        warnOfLater(
                "the state machine",
                snapshot.getGroup().getStateVersion(),
                state.machines().program().knownRules());
        state.machines()
                .program()
                .parts()
                .forEach(known -> snapshot.getGroup().getPartsList().stream()
                        .filter(part -> part.getName().equals(known.getName()))
                        .forEach(part ->
                                warnOfLater("the part " + part.getName(), part.getStateVersion(), known.getVersion())));
        return store.around(snapshot, load(state, snapshot, counted(store.contentOf(snapshot)), applyThread));
    }

    /** Each state machine reads the content from its beginning. */
    private Flux<ByteBuffer> counted(Flux<ByteBuffer> content) {
        return Flux.defer(() -> {
            long[] read = {0};
            return content.doOnNext(buffer -> {
                read[0] += buffer.remaining();
                loadedBytes = Math.max(loadedBytes, read[0]);
            });
        });
    }

    /** How much was read of the snapshot that is being loaded, or 0 if none is. Any thread. */
    public long loadedBytes() {
        return loadedBytes;
    }

    /** Replaces the state by this content. Completes on the apply thread. */
    public static Mono<Void> load(
            ReplicatedState state, SnapshotMetadata snapshot, Flux<ByteBuffer> content, SerialQueue applyThread) {
        Consumer<ByteBuffer> beforeEach = buffer -> {
            state.machines().calls().check();
            applyThread.progressed();
        };
        return deliver(
                applyThread,
                thread -> state.restore(
                        snapshot, content.publishOn(thread, BUFFERS_AHEAD).doOnNext(beforeEach), thread));
    }

    /** Runs {@code restore} on the apply thread, with a scheduler that goes on even if it blocks there. Completes on the apply thread. */
    static Mono<Void> deliver(SerialQueue applyThread, Function<Scheduler, Mono<Void>> restore) {
        return Mono.using(
                        () -> new SnapshotDelivery(applyThread),
                        delivery -> restore.apply(delivery).subscribeOn(delivery),
                        SnapshotDelivery::dispose)
                .publishOn(applyThread);
    }

    private void warnOfLater(String machine, int writer, int known) {
        if (writer > known) {
            LOG.warn(
                    "{} loads a snapshot that version {} of {} wrote, with version {}: what only the later one reads is"
                            + " lost here. Nothing is lost if its snapshot(int) wrote the format of the version in force",
                    node.settings().logPrefix(),
                    writer,
                    machine,
                    known);
        }
    }

    private void notLoaded(Throwable error) {
        loadsNoMore();
        failed.accept(error);
    }

    private void loaded(SnapshotMetadata snapshot, long begun) {
        node.record(Metric.SNAPSHOT_RESTORE_DURATION, node.nanoTime() - begun);
        loadsNoMore();
        SnapshotMetadata newer = next;
        next = null;
        if (newer != null) {
            begin(newer);
        } else {
            restored.accept(snapshot);
        }
    }

    /** What is being loaded is of no use any more: nothing further of it is shown to the application. */
    void end() {
        store.end();
        work.dispose();
    }
}
