package io.reactorraft.internal.state;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.reactorraft.proto.GroupState;
import io.reactorraft.proto.Part;
import io.reactorraft.proto.PartPiece;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.SynchronousSink;

/**
 * The content of one snapshot, for one of its state machines. Notes how far that one has read.
 *
 * <pre>
 *   sessions, which are the runtime's │ pieces of part 1 │ … │ pieces of the last part │ one more piece │ what the application wrote
 *                                     └──────────────── only if the group has parts ──────────────────┘
 * </pre>
 *
 * <p><b>Threads.</b> That on which the content signals.
 */
public final class SnapshotContent {
    /** A piece is at most so much larger than the buffer of the part: two tags, the part's number and the length. */
    static final int MAX_PIECE_HEAD_BYTES = 12;

    private final Flux<ByteBuffer> whole;
    private final GroupState group;
    private final int machine;
    private volatile long given;
    private volatile boolean failed;
    private volatile @Nullable ByteString end; // the sessions, once all of it was read

    private SnapshotContent(Flux<ByteBuffer> whole, GroupState group, int machine) {
        this.whole = whole;
        this.group = group;
        this.machine = machine;
    }

    /** {@code whole} may be subscribed to several times, and begins anew each time. */
    static SnapshotContent ofApplication(Flux<ByteBuffer> whole, GroupState group) {
        return new SnapshotContent(whole, group, group.getPartsCount() + 1);
    }

    /** The same for the part of this name. If the snapshot lacks the part, only {@link #hasState} may be asked. */
    static SnapshotContent ofPart(Flux<ByteBuffer> whole, GroupState group, String name) {
        int place = group.getPartsList().stream().map(Part::getName).toList().indexOf(name);
        return new SnapshotContent(whole, group, place + 1);
    }

    /** What parts and application wrote, in this order, as the others read it. */
    public static Flux<ByteBuffer> join(List<Flux<ByteBuffer>> parts, Flux<ByteBuffer> ofApplication) {
        if (parts.isEmpty()) {
            return ofApplication;
        }
        List<Flux<ByteBuffer>> pieces = new ArrayList<>();
        for (Flux<ByteBuffer> part : parts) {
            int number = pieces.size() + 1;
            pieces.add(part.map(buffer -> piece(number, UnsafeByteOperations.unsafeWrap(buffer))));
        }
        return Flux.concat(pieces)
                .concatWithValues(piece(parts.size() + 1, ByteString.EMPTY))
                .concatWith(ofApplication);
    }

    private static ByteBuffer piece(int part, ByteString data) {
        return PartPiece.newBuilder()
                .setPart(part)
                .setData(data)
                .build()
                .toByteString()
                .asReadOnlyByteBuffer();
    }

    /** What the state machine wrote. */
    Flux<ByteBuffer> ofStateMachine() {
        return Flux.defer(() -> {
            Cut cut = new Cut();
            long[] emitted = {0};
            return whole.handle(cut::next)
                    .doOnNext(buffer -> given = Math.max(given, ++emitted[0]))
                    .doOnComplete(() -> end = cut.sessions.toByteString())
                    .doOnError(error -> failed = true);
        });
    }

    /** Extracts one state machine's data from the whole snapshot. Each subscription has its own instance. */
    private final class Cut {
        private final ByteString.Output sessions = ByteString.newOutput();
        private boolean partsAreOver = group.getPartsCount() == 0;

        void next(ByteBuffer buffer, SynchronousSink<ByteBuffer> sink) {
            if (sessions.size() < group.getSessionBytes()) {
                addToSessions(buffer, sink);
            } else if (partsAreOver) {
                sink.next(buffer);
            } else {
                take(buffer, sink);
            }
        }

        private void addToSessions(ByteBuffer buffer, SynchronousSink<ByteBuffer> sink) {
            byte[] piece = new byte[buffer.remaining()];
            buffer.get(piece);
            sessions.write(piece, 0, piece.length);
            if (sessions.size() > group.getSessionBytes()) {
                sink.error(new IllegalStateException("the snapshot's sessions take more than the "
                        + group.getSessionBytes() + " bytes that its metadata gives them"));
            }
        }

        private void take(ByteBuffer buffer, SynchronousSink<ByteBuffer> sink) {
            PartPiece piece;
            try {
                piece = PartPiece.parseFrom(buffer);
            } catch (InvalidProtocolBufferException garbled) {
                sink.error(new IllegalStateException("the snapshot's parts cannot be read", garbled));
                return;
            }
            partsAreOver = piece.getPart() > group.getPartsCount();
            if (partsAreOver ? machine <= group.getPartsCount() : piece.getPart() > machine) {
                sink.complete();
            } else if (piece.getPart() == machine && !partsAreOver) {
                sink.next(piece.getData().asReadOnlyByteBuffer());
            }
        }
    }

    /** Whether the state machine wrote anything. */
    Mono<Boolean> hasState() {
        return machine == 0
                ? Mono.just(false)
                : ofStateMachine().hasElements().doOnNext(has -> given = 0); // the state machine has read nothing yet
    }

    /** Whether the content could not be read. Then the state machine is not to blame for its error. */
    boolean hasFailed() {
        return failed;
    }

    /**
     * The state machine says that it has restored the state. Emits the end of the content, or an error if it has left a part unread. It may
     * stop at the last buffer without waiting for the end.
     */
    Mono<ByteString> wasRead() {
        return Mono.defer(() -> {
            ByteString reached = end;
            if (reached != null) {
                return Mono.just(reached);
            }
            return ofStateMachine()
                    .skip(given)
                    .any(ByteBuffer::hasRemaining)
                    .flatMap(left -> left ? Mono.error(leftUnread()) : Mono.justOrEmpty(end));
        });
    }

    private static IllegalStateException leftUnread() {
        return new IllegalStateException(
                "the state machine did not read the snapshot to its end: the Mono that restore()"
                        + " returns has to complete after the Flux that it was given");
    }
}
