package io.reactorraft.rsocket;

import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import io.reactorraft.proto.Probe;
import io.reactorraft.proto.ProbeReply;
import io.reactorraft.proto.SnapshotOpening;
import io.reactorraft.proto.SnapshotProgress;
import io.reactorraft.rsocket.Inbound.Caller;
import io.reactorraft.rsocket.internal.frames.Batch;
import io.reactorraft.rsocket.internal.frames.FrameConnection;
import io.reactorraft.rsocket.internal.frames.HostilePeerException;
import io.reactorraft.rsocket.internal.frames.Lane;
import io.reactorraft.rsocket.internal.frames.LateErrors;
import io.reactorraft.rsocket.internal.frames.Purpose;
import io.reactorraft.rsocket.internal.frames.RequestRoute;
import io.reactorraft.spi.Transport.Receiver;
import io.reactorraft.spi.Transport.Refusal;
import io.rsocket.Payload;
import io.rsocket.exceptions.ApplicationErrorException;
import io.rsocket.exceptions.RejectedException;
import io.rsocket.util.DefaultPayload;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** Serves the messages, requests, probes and snapshots of an inbound connection after its handshake, on the connection's event loop. */
final class InboundTraffic {
    /** The number of payloads that a peer may send ahead. More are requested as they are delivered. */
    static final int PREFETCH = 128;

    private final FrameConnection connection;
    private final Wiring wiring;
    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicInteger channels = new AtomicInteger();
    private final Sinks.Many<Boolean> prompts = Sinks.many().replay().latest();
    private volatile SnapshotIntake.@Nullable Part part;
    private volatile boolean retired;

    InboundTraffic(FrameConnection connection, Wiring wiring) {
        this.connection = connection;
        this.wiring = wiring;
    }

    Mono<Payload> openSnapshot(Caller known, Payload payload) {
        if (known.purpose() != Purpose.SNAPSHOTS || part != null) {
            return hostile("a snapshot that was not announced");
        }
        SnapshotOpening opening;
        try {
            opening = SnapshotOpening.parseFrom(payload.getData());
        } catch (InvalidProtocolBufferException e) {
            return hostile("the undecodable opening of a snapshot");
        }
        Refusal refusal = known.access().refusalOf(opening.getMetadata().getGroupId());
        if (refusal != null) {
            return Mono.error(new RejectedException(refusal.reason()));
        }
        SnapshotIntake.Part opened;
        try {
            opened = wiring.intakes().open(known.id(), opening, wiring).carriedBy(connection);
        } catch (RejectedException e) {
            return Mono.error(e);
        }
        part = opened;
        return opened.position()
                .map(next -> DefaultPayload.create(
                        SnapshotProgress.newBuilder().setNextChunk(next).build().toByteArray()))
                .onErrorMap(InboundTraffic::asFailure);
    }

    /** Converts an error into the RSocket error that the sender of the snapshot receives. */
    private static Throwable asFailure(Throwable error) {
        return error instanceof RejectedException
                ? error
                : new ApplicationErrorException(String.valueOf(error.getMessage()), error);
    }

    Mono<Payload> probe(Payload question) {
        ProbeReply reply;
        try {
            reply = wiring.groups().answer(Probe.parseFrom(question.getData()));
        } catch (InvalidProtocolBufferException e) {
            return hostile("an undecodable probe");
        }
        Payload payload = DefaultPayload.create(reply.toByteArray());
        // Respond in the control lane, ahead of bulk data. The peer treats a late response as a dead connection.
        return Mono.create(sink -> connection.send(Lane.CONTROL, () -> sink.success(payload)));
    }

    Mono<Payload> request(Caller known, RequestRoute route, Payload payload) {
        Receiver receiver = wiring.groups().find(route.groupId());
        if (receiver == null) {
            return Mono.error(new RejectedException(
                    "'" + wiring.selfId() + "' does not take part in group '" + route.groupId() + "' yet"));
        }
        Refusal refusal = known.access().refusalOf(route.groupId());
        if (refusal != null) {
            return Mono.error(new RejectedException(refusal.reason()));
        }
        int limit = wiring.config().maxConcurrentRequests();
        if (requests.incrementAndGet() > limit) {
            requests.decrementAndGet();
            return Mono.error(
                    new RejectedException("more than maxConcurrentRequests=" + limit + " requests are outstanding"));
        }
        // Free the slot before the response is sent, because the caller may send its next request immediately.
        return Mono.using(
                        () -> requests, counted -> receiver.request(payload.getData()), AtomicInteger::decrementAndGet)
                .switchIfEmpty(Mono.error(() -> new ApplicationErrorException("no answer was given")))
                .<Payload>handle((body, sink) -> {
                    if (body.remaining() > wiring.config().maxMessageBytes()) {
                        sink.error(new ApplicationErrorException("the answer has " + body.remaining()
                                + " bytes, more than maxMessageBytes="
                                + wiring.config().maxMessageBytes()));
                    } else {
                        sink.next(DefaultPayload.create(body));
                    }
                })
                .onErrorMap(
                        error -> !(error instanceof ApplicationErrorException),
                        error -> new ApplicationErrorException(String.valueOf(error.getMessage()), error));
    }

    Flux<Payload> channel(Caller known, Publisher<Payload> payloads) {
        int channel = channels.incrementAndGet();
        if (channel > known.purpose().channels()) {
            return refuseChannel(payloads, "one channel too many");
        }
        if (known.purpose() == Purpose.SNAPSHOTS) {
            SnapshotIntake.Part opened = part;
            return opened == null
                    ? refuseChannel(payloads, "a snapshot that was not opened")
                    : opened.receive(payloads)
                            .thenMany(Flux.<Payload>empty())
                            .onErrorMap(InboundTraffic::asFailure)
                            .contextWrite(LateErrors::ignored);
        }
        Mono<Void> delivered = Flux.from(payloads)
                .limitRate(PREFETCH)
                .doOnNext(payload -> deliver(payload, known))
                .then();
        return (channel == 1 ? promptsUntil(delivered) : delivered.thenMany(Flux.<Payload>empty()))
                .contextWrite(LateErrors::ignored);
    }

    void requestHandshake() {
        connection.execute(() -> prompts.tryEmitNext(true));
    }

    /** Emits an empty payload to request a new handshake. */
    private Flux<Payload> promptsUntil(Mono<Void> delivered) {
        Sinks.Empty<Void> ended = Sinks.empty();
        return Flux.merge(
                delivered.doOnTerminate(ended::tryEmitEmpty).thenMany(Flux.<Payload>empty()),
                prompts.asFlux()
                        .onBackpressureLatest()
                        .map(prompt -> DefaultPayload.create(new byte[0]))
                        .takeUntilOther(ended.asMono()));
    }

    /** Rejects a channel. RSocket requires a subscription to the channel even if its payloads are discarded. */
    Flux<Payload> refuseChannel(Publisher<Payload> payloads, String what) {
        Mono<Payload> refusal = hostile(what);
        return Flux.from(payloads).thenMany(refusal).contextWrite(LateErrors::ignored);
    }

    private void deliver(Payload payload, Caller known) {
        try {
            for (Message message : Batch.decode(payload.getData())) {
                if (retired) {
                    return;
                }
                check(message, known);
                if (known.access().admits(message)) {
                    wiring.groups().receive(message, known.access().dataIdOf(message));
                }
            }
        } catch (InvalidProtocolBufferException e) {
            fail(new HostilePeerException(
                    HostilePeerException.Kind.PAYLOAD, "sent an undecodable payload: " + e.getMessage()));
        } catch (HostilePeerException e) {
            fail(e);
        }
    }

    /** Rejects a message with the wrong sender or recipient, or with a type that is only used inside a node. */
    private void check(Message message, Caller known) {
        String fault = null;
        if (!message.getFrom().equals(known.id())) {
            fault = "a message from '" + message.getFrom() + "' on the connection of '" + known.id() + "'";
        } else if (!message.getTo().equals(wiring.selfId())) {
            fault = "a message to '" + message.getTo() + "', but this is '" + wiring.selfId() + "'";
        } else if (message.getTypeValue() < MessageType.MSG_PROPOSE_VALUE) {
            fault = "a local message, " + message.getType();
        }
        if (fault != null) {
            throw new HostilePeerException(HostilePeerException.Kind.MESSAGE, "sent " + fault);
        }
    }

    <T> Mono<T> hostile(String what) {
        HostilePeerException reason = new HostilePeerException(HostilePeerException.Kind.MESSAGE, "sent " + what);
        fail(reason);
        return Mono.error(reason);
    }

    private void fail(HostilePeerException reason) {
        retired = true;
        connection.fail(reason);
    }

    /** Closes the connection. Completes once no further message from it can be delivered. */
    Mono<Void> retire() {
        return Mono.create(sink -> connection.execute(() -> {
            retired = true;
            connection.fail(new IllegalStateException("replaced by a later connection"));
            sink.success();
        }));
    }
}
