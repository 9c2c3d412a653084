package io.reactorraft.rsocket;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.proto.SnapshotOpening;
import io.reactorraft.proto.SnapshotProgress;
import io.reactorraft.rsocket.internal.frames.Chunk;
import io.reactorraft.rsocket.internal.frames.LateErrors;
import io.reactorraft.rsocket.internal.frames.Purpose;
import io.reactorraft.rsocket.internal.frames.RecentChunks;
import io.reactorraft.rsocket.internal.frames.RequestRoute;
import io.reactorraft.rsocket.internal.network.Backoff;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.SnapshotStore;
import io.reactorraft.spi.Transport.BusyException;
import io.rsocket.Payload;
import io.rsocket.exceptions.ApplicationErrorException;
import io.rsocket.exceptions.RejectedException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.util.retry.Retry;

/**
 * Streams snapshots to peers (§7 of the Raft paper). Each snapshot has its own connection, on a different thread from the messages.
 * Otherwise heartbeats would wait behind bulk data, which could cause an election.
 *
 * <p>The receiver requests chunks as fast as it stores them. If the connection breaks, a new one resumes after the last chunk that the
 * receiver consumed. A file is read again for that, and a stream resumes from its {@link RecentChunks}. A transfer that makes no progress
 * within the stall timeout fails, so that Raft can react.
 */
final class SnapshotSender {

    private static final int CHECKS_PER_STALL = 4;
    private static final int TRANSFER_ID_BYTES = 16;

    /** A transfer fails after this many consecutive connections without progress. */
    static final int MAX_VAIN_CONNECTIONS = 10;

    private final Wiring wiring;
    private final PeerLinks links;
    private final RecentChunks recent = new RecentChunks();
    private final Sinks.Empty<Void> closed = Sinks.empty();

    SnapshotSender(Wiring wiring, PeerLinks links) {
        this.wiring = wiring;
        this.links = links;
    }

    /** Sends a snapshot whose content can be read again. Each buffer is copied, because the snapshot store may reuse it. */
    Mono<Void> send(String peerId, SnapshotMetadata metadata, Flux<ByteBuffer> content) {
        return Mono.defer(() -> {
            Transfer transfer = new Transfer(peerId, metadata);
            Flux<ByteBuffer> copies = content.map(buffer -> ByteBuffer.allocate(buffer.remaining())
                    .put(buffer.duplicate())
                    .flip());
            return transfer.run(from -> transfer.chunks(copies, from).map(Chunk::encode));
        });
    }

    /** Sends a snapshot whose content can be read only once. */
    Mono<Void> stream(String peerId, SnapshotMetadata metadata, Flux<ByteBuffer> content) {
        return Mono.defer(() -> {
            Transfer transfer = new Transfer(peerId, metadata);
            return Mono.using(
                    () -> recent.ring(transfer.chunks(content, 0)),
                    ring -> transfer.run(ring::from),
                    RecentChunks.Ring::close);
        });
    }

    /** Fails all transfers. Their timers stop with the transport's threads, so nothing else would cancel their sources. */
    void close() {
        closed.tryEmitError(new IllegalStateException("the transport was closed"));
    }

    private static String at(@Nullable PeerLink link) {
        return link == null ? "" : " at " + link.address();
    }

    /** The transfer of one snapshot to one peer, including its reconnects. */
    private final class Transfer {
        private final String peerId;
        private final SnapshotOpening opening;
        private volatile long lastMoveNanos = System.nanoTime();
        private final Backoff backoff = wiring.newBackoff();
        private volatile boolean opened;
        private volatile boolean contentFailed;
        private volatile long takenUpTo = -1;
        private final AtomicInteger inVain = new AtomicInteger();

        Transfer(String peerId, SnapshotMetadata metadata) {
            this.peerId = peerId;
            byte[] id = new byte[TRANSFER_ID_BYTES];
            // The id must be unique but not secret, and SecureRandom may block.
            ThreadLocalRandom.current().nextBytes(id);
            opening = SnapshotOpening.newBuilder()
                    .setTransferId(ByteString.copyFrom(id))
                    .setMetadata(metadata)
                    .build();
        }

        private void moved() {
            lastMoveNanos = System.nanoTime();
        }

        Flux<Chunk> chunks(Flux<ByteBuffer> content, long from) {
            return Chunk.chunks(content.doOnNext(buffer -> moved()), from, SnapshotStore.MAX_BUFFER_BYTES);
        }

        /** Runs the transfer. For each accepted connection, {@code source} supplies the encoded chunks from a given chunk number. */
        Mono<Void> run(LongFunction<Flux<byte[]>> source) {
            Mono<Void> attempts = Mono.defer(() -> attempt(source)).retryWhen(Retry.from(this::whenToGoOn));
            return Mono.firstWithSignal(closed.asMono(), attempts, stall()).onErrorMap(this::ended);
        }

        private Throwable ended(Throwable error) {
            String reason = String.valueOf(error.getMessage());
            if (error instanceof RejectedException && reason.startsWith(SnapshotIntake.BUSY)) {
                return new BusyException(reason.substring(SnapshotIntake.BUSY.length()));
            }
            SnapshotMetadata metadata = opening.getMetadata();
            wiring.groups().record(Metric.PEER_DROPPED_SNAPSHOTS, metadata.getGroupId(), peerId, 1);
            return new IllegalStateException(
                    "the snapshot at index " + metadata.getIndex() + " did not reach '" + peerId + "'"
                            + at(links.find(peerId)) + ": " + reason,
                    error);
        }

        private Mono<Void> attempt(LongFunction<Flux<byte[]>> source) {
            PeerLink link = links.find(peerId);
            String address = link == null ? null : link.address();
            if (address == null) {
                return Mono.error(new RejectedException("it is no peer"));
            }
            return wiring.dialler()
                    .dial(
                            address,
                            peerId,
                            Purpose.SNAPSHOTS,
                            opening.getMetadata().getGroupId())
                    .flatMap(session -> open(session)
                            .flatMap(position -> carry(session, source.apply(position.getNextChunk())))
                            .doFinally(signal -> session.connection().dispose())
                            .contextWrite(LateErrors::ignored));
        }

        private Mono<SnapshotProgress> open(OutboundSession session) {
            return session.socket()
                    .requestResponse(
                            RequestRoute.SNAPSHOT.payload(opening.toByteString().asReadOnlyByteBuffer()))
                    .flatMap(payload -> Mono.fromCallable(() -> SnapshotProgress.parseFrom(payload.getData())))
                    .doOnNext(position -> {
                        opened = true;
                        moved();
                        goesOnAt(position.getNextChunk());
                    });
        }

        /** Counts connections without progress. The stall timeout misses these, because rereading skipped content counts as activity. */
        private void goesOnAt(long position) {
            if (position != takenUpTo) {
                takenUpTo = position;
                inVain.set(0);
                backoff.reset();
            } else {
                inVain.incrementAndGet();
            }
        }

        private Mono<Void> carry(OutboundSession session, Flux<byte[]> encoded) {
            Flux<Payload> chunks = Chunk.paced(encoded, session.connection())
                    .doOnError(error -> contentFailed = true)
                    .doOnRequest(n -> moved())
                    .doOnNext(chunk -> moved());
            return session.socket().requestChannel(chunks).then();
        }

        Flux<Long> whenToGoOn(Flux<Retry.RetrySignal> broken) {
            return broken.concatMap(signal -> {
                if (!mayGoOn(signal.failure())) {
                    return Mono.error(signal.failure());
                }
                if (inVain.get() >= MAX_VAIN_CONNECTIONS) {
                    return Mono.error(new IllegalStateException(
                            MAX_VAIN_CONNECTIONS + " connections in a row broke and took it no further than chunk "
                                    + takenUpTo,
                            signal.failure()));
                }
                Duration pause = Duration.ofMillis(backoff.next(false));
                return Mono.delay(pause, wiring.loops().scheduler());
            });
        }

        /** Whether to reconnect. Only connection failures are retried, and only if the receiver has accepted the transfer before. */
        private boolean mayGoOn(Throwable error) {
            return opened
                    && !contentFailed
                    && !(error instanceof Handshake.RefusedException
                            || error instanceof ApplicationErrorException
                            || error instanceof RejectedException);
        }

        /** Fails once the transfer has made no progress for the stall timeout. Never completes. */
        Mono<Void> stall() {
            Duration limit = wiring.config().snapshotStallTimeout();
            return Flux.interval(
                            limit.dividedBy(CHECKS_PER_STALL), wiring.loops().scheduler())
                    .<Void>handle((tick, sink) -> {
                        if (System.nanoTime() - lastMoveNanos > limit.toNanos()) {
                            sink.error(new IllegalStateException("nothing moved for " + limit.toMillis() + " ms"));
                        }
                    })
                    .then();
        }
    }
}
