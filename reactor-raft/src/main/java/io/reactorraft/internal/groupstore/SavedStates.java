package io.reactorraft.internal.groupstore;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.reactorraft.internal.apply.SnapshotRestore;
import io.reactorraft.internal.directory.Origins;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.internal.state.ReplicatedState;
import io.reactorraft.internal.threads.SerialQueue;
import io.reactorraft.proto.BlobName;
import io.reactorraft.proto.GroupOrigin;
import io.reactorraft.proto.GroupState;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.proto.StatePosition;
import io.reactorraft.proto.StoredState;
import io.reactorraft.replicated.Roster;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Writes snapshots of the group's state to the store, and loads them back into the state machines. Both directions go piece by piece,
 * so a state need not fit into memory a second time, and other calls to the store get their turn in between.
 *
 * <p><b>Threads.</b> The state machines are called on the apply thread. Results are emitted on the control queue.
 */
final class SavedStates {

    /** Each state machine reads the content from its beginning, so the first pieces are kept during a load. */
    private static final int KEPT_PIECES = 2;

    private final StoreContext context;
    private final Blobs blobs;
    private final SerialQueue applyThread;

    /** The state machines have failed to write their state. Another attempt would fail too, unless the state changes. */
    static final class UnsavableException extends RuntimeException {
        private static final long serialVersionUID = 1;

        UnsavableException(Throwable cause) {
            super(StoreContext.reason(cause), cause);
        }
    }

    SavedStates(StoreContext context, Blobs blobs, SerialQueue applyThread) {
        this.context = context;
        this.blobs = blobs;
        this.applyThread = applyThread;
    }

    /** Captures what the state machines hold while no member runs. The snapshot lacks the sessions, so no log may follow it. */
    Mono<ReplicatedState.Captured> capture(AppliedView view) {
        GroupState.Builder group = view.withoutMembersAndSessions();
        view.roster().into(group);
        SnapshotMetadata outline = SnapshotMetadata.newBuilder()
                .setGroupId(context.groupId())
                .setIndex(view.index())
                .setTerm(StatePositions.of(view).getFirstTerm())
                .setConfState(view.roster().confState())
                .setGroup(group)
                .build();
        return Mono.fromSupplier(() -> new ReplicatedState(context.machines())
                        .captureAs(outline)
                        .limited())
                .subscribeOn(applyThread);
    }

    /** Captures a state, and writes it to a blob. */
    Mono<BlobName> write(Mono<ReplicatedState.Captured> capture, String memberId) {
        return blobs.removeAbandoned().then(read(capture, (metadata, content) -> {
            Flux<ByteString> buffers = content.map(
                    buffer -> Frames.frame(StoredState.BUFFERS_FIELD_NUMBER, UnsafeByteOperations.unsafeWrap(buffer)));
            // With two pieces or more, the loss of one piece cannot pass for an operator's reset.
            ByteString head = Frames.frame(StoredState.METADATA_FIELD_NUMBER, metadata.toByteString());
            Flux<ByteString> pieces = Flux.fromIterable(Blobs.cut(head)).concatWith(Blobs.inPieces(buffers));
            return blobs.write(Blobs.STATE, positionOf(metadata), memberId, pieces);
        }));
    }

    /** Fails with an {@link UnsavableException} if the state machines cannot write this state. */
    Mono<Void> requireSavable(Mono<ReplicatedState.Captured> capture) {
        return read(capture, (metadata, content) -> content.then());
    }

    /** The state is encoded off the apply thread, which goes on meanwhile. A capture that is not read is released. */
    private <T> Mono<T> read(
            Mono<ReplicatedState.Captured> capture, BiFunction<SnapshotMetadata, Flux<ByteBuffer>, Mono<T>> reader) {
        return capture.onErrorMap(UnsavableException::new)
                .publishOn(context.control())
                .flatMap(captured -> {
                    AtomicBoolean isTaken = new AtomicBoolean();
                    Flux<ByteBuffer> content = Flux.defer(
                                    () -> isTaken.getAndSet(true) ? Flux.<ByteBuffer>empty() : captured.content())
                            .onErrorMap(UnsavableException::new)
                            .subscribeOn(RaftSchedulers.offTimers())
                            .cancelOn(RaftSchedulers.offTimers());
                    return reader.apply(captured.metadata(), content).doFinally(end -> {
                        if (!isTaken.getAndSet(true)) {
                            RaftSchedulers.offTimers().schedule(captured::release);
                        }
                    });
                })
                .publishOn(context.control());
    }

    static StatePosition positionOf(SnapshotMetadata metadata) {
        return StatePositions.of(originOf(metadata).getFirstTerm(), metadata.getIndex());
    }

    static GroupOrigin originOf(SnapshotMetadata metadata) {
        return Origins.of(Roster.of(metadata.getConfState(), metadata.getGroup()));
    }

    /** Reads the beginning of a saved state. The content is read by each subscriber. */
    Mono<Snapshot> read(BlobName name) {
        Map<Integer, ByteString> kept = new ConcurrentHashMap<>();
        Flux<ByteString> pieces = Blobs.readAll(
                Blobs.STATE,
                name,
                piece -> Mono.justOrEmpty(kept.get(piece))
                        .switchIfEmpty(blobs.read(Blobs.STATE, name, piece).doOnNext(bytes -> {
                            if (piece < KEPT_PIECES) {
                                kept.put(piece, bytes);
                            }
                        })));
        Flux<ByteString> fields = Flux.defer(() -> pieces.concatMapIterable(new Frames()::add, 1));
        String first = Blobs.recordOf(Blobs.STATE, name, 0);
        return fields.next()
                .switchIfEmpty(Mono.error(() -> UnreadableException.damaged(first, "it holds no state")))
                .map(head -> new Snapshot(
                        RecordEnvelope.parse(first, SnapshotMetadata.parser(), head),
                        fields.skip(1).map(ByteString::asReadOnlyByteBuffer)));
    }

    record Snapshot(SnapshotMetadata metadata, Flux<ByteBuffer> content) {}

    /**
     * Replaces the content of the state machines. No member may run meanwhile. After an error, the state machines hold no usable state.
     *
     * @param refusal explains an error of the state machines. An error of the content is passed on as it is
     */
    Mono<ReplicatedState> load(Snapshot snapshot, Function<Throwable, Throwable> refusal) {
        return Mono.defer(() -> {
            ReplicatedState state = new ReplicatedState(context.machines());
            AtomicReference<@Nullable Throwable> ofContent = new AtomicReference<>();
            return SnapshotRestore.load(
                            state, snapshot.metadata, snapshot.content.doOnError(ofContent::set), applyThread)
                    .onErrorMap(error -> Objects.requireNonNullElseGet(ofContent.get(), () -> refusal.apply(error)))
                    .thenReturn(state)
                    .publishOn(context.control());
        });
    }
}
