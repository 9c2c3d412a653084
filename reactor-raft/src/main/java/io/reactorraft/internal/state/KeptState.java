package io.reactorraft.internal.state;

import io.reactorraft.proto.SnapshotMetadata;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A state that is kept in memory, because a snapshot refers to it without containing its bytes. A new state machine has
 * that state anyway. A state machine that has applied commands needs the bytes to get back there, or it would apply the
 * same commands twice.
 *
 * <p><b>Threads.</b> Apply thread, but for {@link #expectSaved}, {@link #keepSaved}, {@link #failureFor} and {@link #awaitFor}.
 */
public final class KeptState {
    private final PartState part;
    private volatile @Nullable Mono<List<ByteBuffer>> kept;
    private volatile @Nullable Throwable failure;
    private volatile long neededUpTo = -1;
    private volatile boolean isSavedExpected;
    private volatile @Nullable Runnable dueKeep;

    KeptState(PartState part) {
        this.part = part;
    }

    /**
     * Captures the present state, unless a state is kept already. The state machine can take commands even if that fails.
     *
     * @param index snapshots up to this index lack the state
     */
    void keep(int version, long index) {
        neededUpTo = index;
        if (kept != null) {
            return;
        }
        Mono<List<ByteBuffer>> captured;
        try {
            captured = part.capture(version).collectList().cache();
        } catch (RuntimeException | Error failed) {
            captured = Mono.error(failed);
        }
        kept = captured;
        captured.subscribe(buffers -> {}, failed -> failure = failed);
    }

    /**
     * Notes that full snapshots up to this index lack a state that only an earlier process can have saved. Without {@link #keepSaved}, a
     * return to such a snapshot fails.
     */
    void expectSaved(long index) {
        neededUpTo = index;
        isSavedExpected = true;
    }

    /** Takes a state that an earlier process has saved. The file is read only by {@link #awaitFor}, because it is seldom needed. */
    void keepSaved(Flux<ByteBuffer> saved) {
        kept = saved.map(ReplicatedState::copy)
                .collectList()
                .cacheInvalidateIf(buffers -> false); // errors are not cached
    }

    /** Whether this snapshot lacks a state that only an earlier process can have saved. */
    boolean needsSavedFor(SnapshotMetadata snapshot) {
        return isSavedExpected && isNeededFor(snapshot);
    }

    /** The note of a store can have the same index as a founding snapshot, but the state machine has written its own content there. */
    private boolean isNeededFor(SnapshotMetadata snapshot) {
        return snapshot.getIndex() <= neededUpTo && !(isSavedExpected && Note.isThin(snapshot));
    }

    /** Why the state that the snapshot at this index lacks could not be kept; null if nothing is amiss so far. */
    public @Nullable Throwable failureFor(long snapshotIndex) {
        return snapshotIndex <= neededUpTo ? failure : null;
    }

    /** Completes once the state that this snapshot lacks is kept. */
    public Mono<Void> awaitFor(SnapshotMetadata snapshot) {
        return isNeededFor(snapshot) ? buffers().then() : Mono.empty();
    }

    private Flux<ByteBuffer> buffers() {
        Mono<List<ByteBuffer>> captured = kept;
        return captured == null
                ? Flux.empty()
                : captured.flatMapIterable(buffers -> buffers).map(ByteBuffer::asReadOnlyBuffer);
    }

    /** Brings the state machine back to the kept state. {@code whose} names the state machine in the error if no state is kept. */
    Mono<Void> restore(String whose) {
        return kept == null
                ? Mono.error(new IllegalStateException("the snapshot lacks the state of " + whose
                        + ", and no first state is available: restart this member"))
                : buffers().then(Mono.defer(() -> part.state().restore(buffers())));
    }

    /**
     * Has the state machine load its content of a snapshot. A snapshot that the state machine did not write itself may be empty, and {@code
     * restore} may then change nothing. So the state of a new state machine is kept after an empty snapshot, and replaces later empty ones.
     */
    Mono<Void> load(SnapshotContent content, boolean isNew, int version, long index) {
        return part.state()
                .restore(content.ofStateMachine().switchIfEmpty(buffers().onErrorComplete()))
                .then(content.wasRead())
                .doOnNext(end -> {
                    if (isNew && content.isEmpty()) {
                        dueKeep = () -> keep(version, index);
                    }
                })
                .then();
    }

    /** Follows {@link #load}, on the apply thread. The state machine's {@code restore} may have completed on any thread. */
    public void keepIfDue() {
        Runnable due = dueKeep;
        dueKeep = null;
        if (due != null) {
            due.run();
        }
    }
}
