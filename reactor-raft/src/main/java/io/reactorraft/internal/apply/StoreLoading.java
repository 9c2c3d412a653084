package io.reactorraft.internal.apply;

import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.state.DiskStore;
import io.reactorraft.internal.state.Note;
import io.reactorraft.internal.state.ReplicatedState;
import io.reactorraft.internal.state.StoreFolder;
import io.reactorraft.internal.threads.SerialQueue;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.LogStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Finds the state that a node begins with, and prepares the store of a {@code DiskStateMachine} whenever a state is loaded. The note of the
 * store is loaded like a snapshot.
 *
 * <pre>
 *   a start            open ▶ load the note
 *   a skip             close ▶ open ▶ load the note
 *   a full snapshot    close ▶ empty the directory ▶ open ▶ restore ▶ commit
 * </pre>
 *
 * <p><b>Threads.</b> Any. The store is called on the apply thread.
 */
public final class StoreLoading {
    private static final Logger LOG = LoggerFactory.getLogger(StoreLoading.class);

    private final NodeContext node;
    private final ReplicatedState state;
    private final @Nullable DiskStore store;
    private final StoreCommits commits;
    private final SerialQueue applyThread;
    private final StoreFolder folder;
    private final StoreStartCheck check;
    private volatile @Nullable Note toLoad; // of the store that was just opened
    private volatile boolean hasEnded;

    StoreLoading(NodeContext node, ReplicatedState state, StoreCommits commits, SerialQueue applyThread) {
        this.node = node;
        this.state = state;
        this.store = state.machines().store();
        this.commits = commits;
        this.applyThread = applyThread;
        this.folder = new StoreFolder(node.settings().dataDir(), node.groupId());
        this.check = new StoreStartCheck(node.services().log(), node.groupId(), folder.path());
    }

    /** Opens the store, and refuses one that does not fit the log. Comes before the start changes anything. */
    public Mono<Void> open(LogStore.Owner owner) {
        DiskStore own = store;
        if (own == null) {
            return Mono.fromRunnable(check::requireFullMark);
        }
        return onApplyThread(() -> {
            commits.belongTo(owner.dataId());
            Note note = folder.hasStore() ? own.open(folder.path()).orElse(null) : null;
            if (check.fits(note, owner)) {
                beginWith(Objects.requireNonNull(note));
            }
        });
    }

    /** The log before the note counts towards the next snapshot, or a node that restarts often would never compact its log. */
    private void beginWith(Note note) {
        if (note.snapshot().getIndex()
                > node.services().log().snapshotMark(node.groupId()).getIndex()) {
            state.countLogBytes(note.body().getLogBytes());
        }
        toLoad = note;
        commits.goOnFrom(note);
    }

    /**
     * The note or the snapshot that the state begins with. If there is neither, the whole log is to be applied, and the store is new. No
     * snapshot is read if the note fits.
     */
    public Mono<SnapshotMetadata> beginning() {
        Note note = toLoad;
        if (note != null) {
            if (note.snapshot().getIndex() == 0) { // there is nothing to load
                toLoad = null;
            }
            return Mono.just(note.snapshot());
        }
        return node.services()
                .snapshots()
                .latest(node.groupId())
                .doOnNext(check::requireFull)
                .switchIfEmpty(
                        store == null
                                ? Mono.empty()
                                : fillNew(store, Mono.empty()).then(Mono.empty()));
    }

    /** The content of a snapshot, or of the note that is about to be loaded. */
    Flux<ByteBuffer> contentOf(SnapshotMetadata snapshot) {
        if (snapshot.getIndex() == 0 && !Note.isThin(snapshot)) { // the state before the log has no file
            return Flux.empty();
        }
        return Flux.defer(() -> Note.isThin(snapshot)
                ? Objects.requireNonNull(toLoad).content()
                : node.services().snapshots().load(snapshot));
    }

    /** Runs {@code load}, which loads this snapshot or note, between the steps that a store needs. Signals on the apply thread. */
    Mono<Void> around(SnapshotMetadata snapshot, Mono<Void> load) {
        DiskStore own = store;
        if (own == null) {
            return load;
        }
        if (!Note.isThin(snapshot)) {
            return Mono.fromRunnable(() -> state.requireKnown(snapshot)).then(fillNew(own, load));
        }
        Mono<Void> opened = toLoad == null ? close(own).then(onApplyThread(() -> reopen(own, snapshot))) : Mono.empty();
        return opened.then(load).doOnSuccess(done -> toLoad = null);
    }

    private void reopen(DiskStore own, SnapshotMetadata expected) {
        Note note = own.open(folder.path())
                .filter(found -> found.snapshot().equals(expected))
                .orElseThrow(() -> new IllegalStateException("the store in " + folder.path()
                        + " was opened again, and has not answered the note of its last commit, at index "
                        + expected.getIndex()));
        toLoad = note;
        commits.goOnFrom(note);
    }

    private Mono<Void> fillNew(DiskStore own, Mono<Void> load) {
        return close(own)
                .then(onApplyThread(() -> {
                    LOG.info("{} begins a new store in {}", node.settings().logPrefix(), folder.path());
                    own.openEmpty(folder);
                }))
                .then(load)
                .then(Mono.defer(() -> {
                    requireNotEnded();
                    commits.hasSnapshot();
                    return commits.commit();
                }))
                .then(onApplyThread(folder::finish));
    }

    private Mono<Void> close(DiskStore own) {
        return Mono.defer(commits::pause).subscribeOn(applyThread).then(own.close(applyThread));
    }

    /** The node stops, and is about to close the store. Nothing may open it after that. */
    void end() {
        hasEnded = true;
    }

    private void requireNotEnded() {
        if (hasEnded) {
            throw node.lifecycle().why();
        }
    }

    private interface Step {
        void run() throws IOException;
    }

    private Mono<Void> onApplyThread(Step step) {
        return Mono.<Void>fromCallable(() -> {
                    requireNotEnded();
                    step.run();
                    return null;
                })
                .subscribeOn(applyThread)
                .onErrorMap(IOException.class, failed -> DiskStore.unusable(folder, failed));
    }
}
