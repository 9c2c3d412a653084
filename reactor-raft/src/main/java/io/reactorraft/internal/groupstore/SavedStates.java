package io.reactorraft.internal.groupstore;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.reactorraft.internal.apply.SnapshotRestore;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.internal.state.ReplicatedState;
import io.reactorraft.internal.threads.SerialQueue;
import io.reactorraft.proto.BlobName;
import io.reactorraft.proto.GroupState;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.proto.StoredState;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Serializes the group's state for the store, and loads a saved state back into the state machines. Members have only
 * temporary files, so the saved state is the only copy that outlasts all instances. {@link StateSaver} and
 * {@link ShutdownSave} decide when to save, and {@code Takeover} decides when to load.
 *
 * <p><b>Threads.</b> The state machines are called on the apply thread. Results are emitted on the control queue.
 */
public final class SavedStates {

    /**
     * The largest state that is saved. The whole state is buffered in memory, and a stop has only seconds to save it.
     */
    static final int MAX_BYTES = 32 << 20;

    /** From this size on, an alarm warns that the state is approaching the limit. */
    static final int ALARM_BYTES = MAX_BYTES / 4 * 3;

    private final StoreContext context;
    private final Blobs blobs;
    private final SerialQueue applyThread;

    SavedStates(StoreContext context, Blobs blobs, Consumer<Throwable> fatal) {
        this.context = context;
        this.blobs = blobs;
        this.applyThread = new SerialQueue(context.threads().apply(), fatal);
    }

    /**
     * Captures the state during this call, which must be made on the apply thread. The result emits the serialized
     * state, or fails if the state exceeds {@link #MAX_BYTES}.
     */
    Mono<ByteString> capture(AppliedView view) {
        GroupState.Builder group = view.withoutMembersAndSessions();
        view.roster().into(group);
        ReplicatedState.Captured captured = new ReplicatedState(context.machines())
                .captureAs(SnapshotMetadata.newBuilder()
                        .setGroupId(context.groupId())
                        .setIndex(view.index())
                        .setTerm(StatePositions.of(view).getFirstTerm())
                        .setConfState(view.roster().confState())
                        .setGroup(group)
                        .build());
        AtomicLong bytes = new AtomicLong();
        return captured.content()
                .collect(StoredState::newBuilder, (state, buffer) -> {
                    if (bytes.addAndGet(buffer.remaining()) > MAX_BYTES) {
                        throw new IllegalStateException("the state has more than " + (MAX_BYTES >> 20) + " MiB");
                    }
                    state.addBuffers(UnsafeByteOperations.unsafeWrap(buffer));
                })
                .map(state -> state.setMetadata(captured.metadata()).build().toByteString())
                .subscribeOn(applyThread)
                .publishOn(context.control());
    }

    /**
     * Reads a saved state. The result is empty if the store has no state at all, which is how an operator resets the
     * group. If the named state is missing while another state exists, that was no reset, and the read fails.
     */
    public Mono<StoredState> read(BlobName name) {
        return blobs.read(Blobs.STATE, name)
                .switchIfEmpty(blobs.hasAny(Blobs.STATE)
                        .filter(has -> has)
                        .flatMap(has -> Mono.error(UnreadableException.damaged(
                                Blobs.recordOf(Blobs.STATE, name, 0),
                                "it is missing, while the store has another state"))))
                .publishOn(applyThread)
                .map(bytes -> RecordEnvelope.parse(Blobs.recordOf(Blobs.STATE, name, 0), StoredState.parser(), bytes))
                .publishOn(context.control());
    }

    /**
     * Replaces the content of the state machines with the saved state. No member may run meanwhile. After an error, the
     * state machines hold no usable state.
     */
    public Mono<AppliedView> load(StoredState saved) {
        ReplicatedState state = new ReplicatedState(context.machines());
        Flux<ByteBuffer> content = Flux.fromIterable(saved.getBuffersList()).map(ByteString::asReadOnlyByteBuffer);
        return SnapshotRestore.load(state, saved.getMetadata(), content, applyThread)
                .then(Mono.fromSupplier(state::view))
                .onErrorMap(error -> new UnreadableException(
                        "this program cannot load the saved state (" + StoreContext.reason(error)
                                + "). Run the program that saved it, or " + UnreadableException.reset(Blobs.STATE),
                        error))
                .publishOn(context.control());
    }
}
