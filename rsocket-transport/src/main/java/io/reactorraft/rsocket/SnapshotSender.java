package io.reactorraft.rsocket;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.proto.SnapshotOpening;
import io.reactorraft.proto.SnapshotProgress;
import io.reactorraft.rsocket.internal.frames.Chunk;
import io.reactorraft.rsocket.internal.frames.LateErrors;
import io.reactorraft.rsocket.internal.frames.Purpose;
import io.reactorraft.rsocket.internal.frames.RequestRoute;
import io.reactorraft.rsocket.internal.network.Backoff;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.SnapshotStore;
import io.rsocket.Payload;
import io.rsocket.exceptions.ApplicationErrorException;
import io.rsocket.exceptions.RejectedException;
import io.rsocket.util.ByteBufPayload;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * Streams snapshots to peers (§7), each on a connection and a thread apart from the messages: on theirs, heartbeats
 * would wait for bulk and leadership would change hands for it.
 *
 * <p>The receiver asks for a few chunks at a time, as fast as it makes them durable. Where the connection breaks, another
 * one goes on after the last chunk that the receiver took, for which the content is read anew. Where nothing moves for a
 * while, neither disk nor network nor receiver, the transfer fails, so that Raft hears of it.
 */
final class SnapshotSender {

    private static final int CHECKS_PER_STALL = 4;
    private static final int TRANSFER_ID_BYTES = 16;

    /** Connections in a row over which the receiver took nothing further, before the transfer is given up. */
    static final int MAX_VAIN_CONNECTIONS = 10;

    private final Wiring wiring;
    private final PeerLinks links;

    SnapshotSender(Wiring wiring, PeerLinks links) {
        this.wiring = wiring;
        this.links = links;
    }

    Mono<Void> send(String peerId, SnapshotMetadata metadata, Flux<ByteBuffer> content) {
        return Mono.defer(() -> {
                    Transfer transfer = new Transfer(peerId, metadata, content);
                    Mono<Void> attempts = Mono.defer(transfer::attempt).retryWhen(Retry.from(transfer::whenToGoOn));
                    return Mono.firstWithSignal(attempts, transfer.stall());
                })
                .onErrorMap(error -> new IllegalStateException(
                        "the snapshot at index " + metadata.getIndex() + " did not reach '" + peerId + "'"
                                + at(links.find(peerId)) + ": " + error.getMessage(),
                        error))
                .doOnError(error ->
                        wiring.groups().record(Metric.PEER_DROPPED_SNAPSHOTS, metadata.getGroupId(), peerId, 1));
    }

    private static String at(@Nullable PeerLink link) {
        return link == null ? "" : " at " + link.address();
    }

    /** One snapshot to one peer, over as many connections as it takes. */
    private final class Transfer {
        private final String peerId;
        private final Flux<ByteBuffer> content;
        private final SnapshotOpening opening;
        private volatile long lastMoveNanos = System.nanoTime();
        private final Backoff backoff =
                new Backoff(wiring.config().minRedialDelay(), wiring.config().maxRedialDelay(), new SplittableRandom());
        private volatile boolean opened;
        private volatile boolean contentFailed;
        private volatile long takenUpTo = -1;
        private final AtomicInteger inVain = new AtomicInteger();

        Transfer(String peerId, SnapshotMetadata metadata, Flux<ByteBuffer> content) {
            this.peerId = peerId;
            this.content = content.doOnNext(buffer -> moved());
            byte[] id = new byte[TRANSFER_ID_BYTES];
            // No secret, only another one each time; what is truly random may block.
            ThreadLocalRandom.current().nextBytes(id);
            opening = SnapshotOpening.newBuilder()
                    .setTransferId(ByteString.copyFrom(id))
                    .setMetadata(metadata)
                    .build();
        }

        private void moved() {
            lastMoveNanos = System.nanoTime();
        }

        Mono<Void> attempt() {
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
                            .flatMap(position -> stream(session, position.getNextChunk()))
                            .doFinally(signal -> session.connection().dispose())
                            .contextWrite(LateErrors::ignored));
        }

        private Mono<SnapshotProgress> open(WelcomedConnection session) {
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

        /** What is read anew and skipped moves, too, and yet gets nowhere where each connection breaks before its end. */
        private void goesOnAt(long position) {
            if (position != takenUpTo) {
                takenUpTo = position;
                inVain.set(0);
                backoff.reset();
            } else {
                inVain.incrementAndGet();
            }
        }

        private Mono<Void> stream(WelcomedConnection session, long from) {
            Flux<Payload> chunks = Chunk.chunks(content, from, SnapshotStore.MAX_BUFFER_BYTES)
                    .map(chunk -> ByteBufPayload.create(chunk.encode()))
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

        /** A broken connection is no reason to give up, unless there never was one. */
        private boolean mayGoOn(Throwable error) {
            return opened
                    && !contentFailed
                    && !(error instanceof Handshake.RefusedException
                            || error instanceof ApplicationErrorException
                            || error instanceof RejectedException);
        }

        /** Never completes; fails once nothing has moved for the configured time. */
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
