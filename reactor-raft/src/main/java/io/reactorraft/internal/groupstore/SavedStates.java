package io.reactorraft.internal.groupstore;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.reactorraft.internal.apply.Restoration;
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

/** Writes the state of a group to the store, and loads it. Publishers signal on the control queue. */
public final class SavedStates {

    /** The state is held in memory on its way, and a stop has only seconds to save it. */
    static final int MAX_BYTES = 32 << 20;

    static final int ALARM_BYTES = MAX_BYTES / 4 * 3;

    private final StoreContext context;
    private final Blobs blobs;
    private final SerialQueue applyThread;

    SavedStates(StoreContext context, Blobs blobs, Consumer<Throwable> fatal) {
        this.context = context;
        this.blobs = blobs;
        this.applyThread = new SerialQueue(context.threads().apply(), fatal);
    }

    /** Captures the state at once, on the apply thread. The result emits its bytes, and fails if they are too many. */
    Mono<ByteString> capture(AppliedView view) {
        GroupState.Builder group = view.withoutMembersAndSessions();
        view.roster().into(group);
        ReplicatedState.Captured captured = new ReplicatedState(context.machines())
                .captureAs(SnapshotMetadata.newBuilder()
                        .setGroupId(context.groupId())
                        .setIndex(view.index())
                        .setTerm(Positions.of(view).getFirstTerm())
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

    /** Empty after an operator's reset, which leaves no state at all. */
    public Mono<StoredState> read(BlobName name) {
        return blobs.read(Blobs.STATE, name)
                .switchIfEmpty(blobs.hasAny(Blobs.STATE)
                        .filter(has -> has)
                        .flatMap(has -> Mono.error(UnreadableException.damaged(
                                Blobs.recordOf(Blobs.STATE, name, 0),
                                "it is missing, while the store has another state"))))
                .publishOn(applyThread)
                .map(bytes -> Envelope.parse(Blobs.recordOf(Blobs.STATE, name, 0), StoredState.parser(), bytes))
                .publishOn(context.control());
    }

    /** Replaces what the state machines hold, while no member runs. After an error they hold nothing of use. */
    public Mono<AppliedView> load(StoredState saved) {
        ReplicatedState state = new ReplicatedState(context.machines());
        Flux<ByteBuffer> content = Flux.fromIterable(saved.getBuffersList()).map(ByteString::asReadOnlyByteBuffer);
        return Restoration.load(state, saved.getMetadata(), content, applyThread)
                .then(Mono.fromSupplier(state::view))
                .onErrorMap(error -> new UnreadableException(
                        "this program cannot load the saved state (" + StoreContext.reason(error)
                                + "). Run the program that saved it, or " + UnreadableException.reset(Blobs.STATE),
                        error))
                .publishOn(context.control());
    }
}
