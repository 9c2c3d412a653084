package io.reactorraft.rsocket;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.SnapshotOpening;
import io.reactorraft.rsocket.internal.frames.Chunk;
import io.reactorraft.rsocket.internal.frames.Credits;
import io.reactorraft.rsocket.internal.frames.FrameConnection;
import io.reactorraft.rsocket.internal.frames.HostilePeerException;
import io.reactorraft.spi.SnapshotStore;
import io.reactorraft.spi.Transport.BusyException;
import io.reactorraft.spi.Transport.Receiver;
import io.rsocket.Payload;
import io.rsocket.exceptions.ApplicationErrorException;
import io.rsocket.exceptions.RejectedException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * An incoming snapshot, which can outlive its connection. If the connection breaks, the next one resumes after the last chunk that the
 * group consumed, and the group only sees a pause.
 *
 * <p>The group receives the content as one Flux. Internally there is one {@link Part} for each connection. A part starts only after the
 * previous part has been fully delivered, so the chunk counter always matches what the group has received.
 *
 * <p>Thread-safe. The content signals on the connections' event loops, or on the thread that requests more.
 */
final class SnapshotIntake {

    /** The message prefix with which a busy receiver rejects a transfer. */
    static final String BUSY = "the receiver is busy: ";

    private final SnapshotOpening opening;
    private final Receiver receiver;
    private final Wiring wiring;
    private final Credits credits;
    private final Sinks.Many<Part> parts = Sinks.many().unicast().onBackpressureBuffer();
    private final Sinks.Empty<Void> stored = Sinks.empty();
    private final List<ByteBuffer> unfinished = new ArrayList<>();
    private int unfinishedBytes;
    private volatile long next;
    private volatile boolean whole;
    private volatile boolean done;
    private volatile @Nullable Disposable storing;
    private @Nullable Part latest;

    SnapshotIntake(SnapshotOpening opening, Receiver receiver, Wiring wiring, Credits credits) {
        this.receiver = receiver;
        this.credits = credits;
        this.opening = opening;
        this.wiring = wiring;
    }

    boolean isFor(@Nullable Receiver node) {
        return receiver.equals(node);
    }

    ByteString transferId() {
        return opening.getTransferId();
    }

    /** Passes the snapshot to the group, which stores it. Must be called only once. */
    void begin() {
        Flux<ByteBuffer> content = parts.asFlux().concatMap(Part::buffers, 1);
        storing = Mono.defer(() -> receiver.snapshot(opening.getMetadata(), content))
                .subscribe(null, this::fail, () -> {
                    done = true;
                    stored.tryEmitEmpty();
                });
    }

    /** Aborts the transfer, both for the group and for a sender that is still waiting. */
    synchronized void fail(Throwable reason) {
        done = true;
        unfinished.clear();
        stored.tryEmitError(
                reason instanceof BusyException ? new RejectedException(BUSY + reason.getMessage()) : reason);
        Disposable started = storing;
        if (whole && started != null) {
            started.dispose();
        } else {
            parts.tryEmitError(reason);
        }
    }

    boolean isDone() {
        return done;
    }

    /** Continues the transfer on the given connection, which replaces any previous one. */
    synchronized Part carriedBy(FrameConnection connection) {
        Part former = latest;
        if (former != null) {
            former.end();
        }
        Part part = new Part();
        latest = part;
        connection.onClose().subscribe(null, error -> part.end(), part::end);
        if (whole) {
            part.positioned.tryEmitValue(next);
        } else {
            parts.tryEmitNext(part);
        }
        return part;
    }

    private synchronized void markWhole() {
        whole = true;
        parts.tryEmitComplete();
    }

    private synchronized boolean isLatest(Part part) {
        return latest == part;
    }

    @SuppressWarnings("MixedMutabilityReturnType") // callers only read the result
    private synchronized List<ByteBuffer> take(Payload payload) {
        if (done) {
            return List.of();
        }
        Chunk chunk = Chunk.decode(payload.getData());
        if (chunk.number() != next) {
            throw refused("chunk " + chunk.number() + " where " + next + " was due");
        }
        if (chunk.last()) {
            if (!unfinished.isEmpty() || !chunk.pieces().isEmpty()) {
                throw refused("an end amid a buffer");
            }
            markWhole();
            return List.of();
        }
        next = chunk.number() + 1;
        List<ByteBuffer> buffers = new ArrayList<>();
        for (Chunk.Piece piece : chunk.pieces()) {
            if (unfinished.isEmpty() && !piece.more()) {
                buffers.add(piece.bytes());
            } else {
                unfinished.add(piece.bytes());
                unfinishedBytes += piece.bytes().remaining();
                if (unfinishedBytes > SnapshotStore.MAX_BUFFER_BYTES) {
                    throw refused("a buffer of more than " + SnapshotStore.MAX_BUFFER_BYTES + " bytes");
                }
                if (!piece.more()) {
                    buffers.add(finished());
                }
            }
        }
        return buffers;
    }

    private ByteBuffer finished() {
        ByteBuffer buffer = ByteBuffer.allocate(unfinishedBytes);
        unfinished.forEach(buffer::put);
        unfinished.clear();
        unfinishedBytes = 0;
        return buffer.flip();
    }

    private static HostilePeerException refused(String what) {
        return new HostilePeerException(HostilePeerException.Kind.PAYLOAD, "sent " + what);
    }

    /** The part of the snapshot that one connection carries. */
    final class Part {

        private final Sinks.One<Long> positioned = Sinks.one();
        private final Sinks.One<Flux<Payload>> attached = Sinks.one();
        private final Sinks.Empty<Void> ended = Sinks.empty();

        /** Emits the number of the first chunk to send, once all chunks from earlier connections have been delivered. */
        Mono<Long> position() {
            return Mono.firstWithSignal(positioned.asMono(), stored.asMono().then(Mono.fromSupplier(() -> next)));
        }

        /** Receives the chunks. Completes when the group has stored the snapshot, and fails if it could not. */
        Mono<Void> receive(Publisher<Payload> payloads) {
            Flux<Payload> chunks = Flux.from(payloads);
            if (whole || done) {
                return Mono.when(chunks.limitRate(Credits.FIRST_WINDOW), stored.asMono()); // discards the chunks
            }
            attached.tryEmitValue(chunks);
            // Do not send the sender's own error back to it.
            return stored.asMono().onErrorResume(ApplicationErrorException.class, error -> Mono.never());
        }

        private void end() {
            ended.tryEmitEmpty();
            attached.tryEmitEmpty();
        }

        private Flux<ByteBuffer> buffers() {
            positioned.tryEmitValue(next);
            return attached.asMono()
                    .flatMapMany(chunks -> chunks)
                    .onErrorResume(error -> !(error instanceof ApplicationErrorException), error -> Flux.empty())
                    .takeUntilOther(ended.asMono())
                    .transform(credits::ahead)
                    .takeUntilOther(stored.asMono().onErrorComplete()) // frees the credits if the group never cancels
                    .concatMapIterable(SnapshotIntake.this::take, 1)
                    .doOnComplete(this::giveUpUnlessContinued);
        }

        private void giveUpUnlessContinued() {
            if (whole) {
                return;
            }
            long patience = wiring.config().snapshotStallTimeout().toMillis();
            Runnable giveUp = () -> {
                if (isLatest(this) && !whole) {
                    fail(new IllegalStateException("its connection was lost at chunk " + next
                            + ", and none came to go on for " + patience + " ms"));
                }
            };
            wiring.loops().schedule(giveUp, patience);
        }
    }
}
