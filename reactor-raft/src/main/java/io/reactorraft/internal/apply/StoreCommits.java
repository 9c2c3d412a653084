package io.reactorraft.internal.apply;

import com.google.protobuf.ByteString;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.state.DiskStore;
import io.reactorraft.internal.state.Note;
import io.reactorraft.internal.state.ReplicatedState;
import io.reactorraft.internal.threads.SerialQueue;
import io.reactorraft.proto.SnapshotMetadata;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Commits the store of a {@code DiskStateMachine}, together with a {@link Note} of all other state. Does nothing for any other state
 * machine.
 *
 * <p>The parts may write their state on other threads. The applier waits meanwhile, or the store would commit commands that the note does
 * not count. A commit that fails ends the node, because nobody knows what has reached the disk.
 *
 * <p><b>Threads.</b> The apply thread, but for {@link #noted}.
 */
final class StoreCommits {
    private static final Logger LOG = LoggerFactory.getLogger(StoreCommits.class);

    /** Bytes of the log after which a commit is due. Commands wait for a commit, so each one has to be short. */
    static final long COMMIT_BYTES = 1 << 20;

    private final NodeContext node;
    private final ReplicatedState state;
    private final @Nullable DiskStore store;
    private final SerialQueue applyThread;
    private final Runnable goOn;
    private final Consumer<Throwable> failed;
    private ByteString dataId = ByteString.EMPTY;
    private volatile @Nullable SnapshotMetadata noted;
    private Sinks.@Nullable Empty<Void> underWay;
    private long dueAtBytes = Long.MAX_VALUE;
    private long snapshotAtBytes;

    /** {@code goOn} lets the applier go on after a commit, and {@code failed} ends it. */
    StoreCommits(
            NodeContext node,
            ReplicatedState state,
            SerialQueue applyThread,
            Runnable goOn,
            Consumer<Throwable> failed) {
        this.node = node;
        this.state = state;
        this.store = state.machines().store();
        this.applyThread = applyThread;
        this.goOn = goOn;
        this.failed = failed;
    }

    /** Notes name this data directory. */
    void belongTo(ByteString directory) {
        dataId = directory;
    }

    /** The metadata of the last commit's note; null if the store has none that fits the state. Any thread. */
    @Nullable
    SnapshotMetadata noted() {
        return noted;
    }

    /** The store has this note, and the state is that of the note. */
    void goOnFrom(Note note) {
        noted = note.snapshot();
        long due = Math.min(COMMIT_BYTES, node.config().snapshotLogBytes());
        // A large note waits for as much log, so that notes never cost more writing than the log.
        dueAtBytes = state.logBytes() + Math.max(due, note.body().getSerializedSize());
    }

    /** The store is about to be closed. Completes on the apply thread, once no commit is under way. */
    Mono<Void> pause() {
        Sinks.Empty<Void> running = underWay;
        Mono<Void> idle = running == null ? Mono.empty() : running.asMono().onErrorComplete();
        return idle.doOnSuccess(done -> {
            noted = null;
            dueAtBytes = Long.MAX_VALUE;
        });
    }

    /** A snapshot of the present state was captured or loaded. */
    void hasSnapshot() {
        snapshotAtBytes = state.logBytes();
    }

    /** Whether the applier has to wait. */
    boolean isUnderWay() {
        return underWay != null;
    }

    /** After a batch that was applied whole. */
    void commitIfDue() {
        if (state.logBytes() >= dueAtBytes) {
            commit().onErrorComplete().subscribe(); // a failure has ended the node
        }
    }

    /**
     * Commits the state, which must be whole. Completes on the apply thread, before any further entry is applied. A state that is not
     * beyond the last note needs no commit, or has yet to load that note.
     */
    Mono<Void> commit() {
        SnapshotMetadata last = noted;
        if (store == null || (last != null && last.getIndex() >= state.index())) {
            return Mono.empty();
        }
        Sinks.Empty<Void> commit = underWay;
        if (commit == null) {
            commit = Sinks.empty();
            underWay = commit;
            begin(store, commit);
        }
        return commit.asMono();
    }

    private void begin(DiskStore open, Sinks.Empty<Void> commit) {
        try {
            state.effects()
                    .forgetBefore(node.services().log().view(node.groupId()).firstIndex());
            ReplicatedState.Captured captured = state.captureNote(node.groupId());
            captured.content()
                    .timeout(node.config().slowApply(), node.threads().timers())
                    .collectList()
                    .subscribe(
                            content -> applyThread.post(() -> write(open, captured.metadata(), content, commit)),
                            error -> applyThread.post(() -> fail(notCaptured(error), commit)));
        } catch (Throwable error) {
            applyThread.post(() -> fail(notCaptured(error), commit));
        }
    }

    private static Throwable notCaptured(Throwable error) {
        return new IllegalStateException(
                "the store cannot be committed, because the sessions and parts could not be captured: " + error, error);
    }

    private void write(DiskStore open, SnapshotMetadata metadata, List<ByteBuffer> content, Sinks.Empty<Void> commit) {
        try {
            Note note = Note.of(dataId, metadata, content, state.logBytes() - snapshotAtBytes);
            open.commit(note.encode());
            goOnFrom(note);
        } catch (Throwable error) {
            fail(error, commit);
            return;
        }
        underWay = null;
        commit.tryEmitEmpty();
        goOn.run();
    }

    private void fail(Throwable error, Sinks.Empty<Void> commit) {
        underWay = null;
        noted = null;
        failed.accept(error);
        commit.tryEmitError(error);
    }

    /**
     * The node stops: closes the store, after a last commit if the state is whole. Without that commit, the next start applies more of the
     * log. Never fails.
     */
    Mono<Void> end(boolean isWhole) {
        if (store == null) {
            return Mono.empty();
        }
        Mono<Void> last = isWhole && noted != null && !node.lifecycle().hasFailed() ? commit() : Mono.empty();
        return orWarn(last).then(Mono.defer(this::pause)).then(orWarn(store.close(applyThread)));
    }

    private Mono<Void> orWarn(Mono<Void> step) {
        return step.doOnError(
                        error -> LOG.warn("{} stops, and {}", node.settings().logPrefix(), error.getMessage()))
                .onErrorComplete();
    }
}
