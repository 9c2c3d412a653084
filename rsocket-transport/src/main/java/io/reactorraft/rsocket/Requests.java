package io.reactorraft.rsocket;

import io.reactorraft.rsocket.internal.frames.LateErrors;
import io.reactorraft.rsocket.internal.frames.Purpose;
import io.reactorraft.rsocket.internal.frames.RequestRoute;
import io.reactorraft.spi.DialRefusedException;
import io.reactorraft.spi.Transport.NotSentException;
import io.reactorraft.spi.Transport.Refusal;
import io.rsocket.Payload;
import io.rsocket.exceptions.RejectedException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Sends requests to an address, over the open connection to a peer if there is one, and otherwise over a temporary
 * connection. A request waits in the connection's {@code RequestQueue} while the socket is full.
 *
 * <p>What certainly never began is told apart from what may have been carried out: callers repeat only the former.
 */
final class Requests {

    /** Connections made for the occasion, at a time. */
    static final int MAX_OCCASIONAL_CONNECTIONS = 64;

    private final Wiring wiring;
    private final PeerLinks links;
    private final AtomicInteger occasional = new AtomicInteger();

    Requests(Wiring wiring, PeerLinks links) {
        this.wiring = wiring;
        this.links = links;
    }

    Mono<ByteBuffer> request(String groupId, String address, ByteBuffer body) {
        int bytes = body.remaining();
        return payload(groupId, body)
                .flatMap(payload ->
                        over(groupId, address, session -> session.requests().ahead(bytes, ask(session, payload))));
    }

    Mono<ByteBuffer> requestInTurn(String groupId, String address, Supplier<@Nullable ByteBuffer> body) {
        Mono<Payload> payload = Mono.defer(() -> {
            ByteBuffer bytes = body.get();
            return bytes == null ? Mono.empty() : payload(groupId, bytes);
        });
        return over(
                groupId,
                address,
                session -> session.requests().inTurn(groupId, payload.flatMap(request -> ask(session, request))));
    }

    private Mono<Payload> payload(String groupId, ByteBuffer body) {
        int limit = wiring.config().maxMessageBytes();
        return body.remaining() > limit
                ? notSent("the request has " + body.remaining() + " bytes, more than maxMessageBytes=" + limit)
                : Mono.just(new RequestRoute(RequestRoute.Kind.REQUEST, groupId).payload(body));
    }

    /** Finds or makes a connection to the address, and runs the exchange over it. */
    private Mono<ByteBuffer> over(
            String groupId, String address, Function<OutboundSession, Mono<ByteBuffer>> exchange) {
        PeerLink link = links.at(address);
        OutboundSession session = link == null ? null : link.session();
        Refusal notYet = link == null ? null : link.awaitedStart(groupId);
        if (notYet != null) {
            // Hundreds of groups ask while a peer starts, and a connection for each question would slow that start.
            String message = "refused at " + address + " as " + notYet.verdict() + ": " + notYet.reason();
            return Mono.error(new NotSentException(notYet, message, new IllegalStateException(message)));
        }
        boolean isUnfit = link != null
                && session != null
                && !(isThere(link, session, address)
                        && session.peerKnowsDataId(groupId, wiring.groups().dataId(groupId)));
        if (link == null || link.isRefused(groupId) || isUnfit) {
            return occasionally(groupId, address, exchange);
        }
        return session == null ? notSent("not connected to " + address) : exchange.apply(session);
    }

    /**
     * Whether the connection leads to the address, as far as we know. That a peer says of itself that it is there does not
     * show that anybody reaches it there, and that may be the question.
     */
    private static boolean isThere(PeerLink link, OutboundSession session, String address) {
        return session.address().equals(address) || link.namedAddresses().contains(address);
    }

    private Mono<ByteBuffer> occasionally(
            String groupId, String address, Function<OutboundSession, Mono<ByteBuffer>> exchange) {
        if (occasional.incrementAndGet() > MAX_OCCASIONAL_CONNECTIONS) {
            occasional.decrementAndGet();
            return notSent("more than " + MAX_OCCASIONAL_CONNECTIONS + " connections for single requests");
        }
        return wiring.dialler()
                .dial(address, "", Purpose.REQUESTS, groupId)
                .onErrorResume(error -> explained(address, error).flatMap(Mono::error))
                .flatMap(session -> exchange.apply(session)
                        .doFinally(signal -> session.connection().dispose()))
                .doFinally(signal -> occasional.decrementAndGet())
                .contextWrite(LateErrors::ignored); // the dial may fail as its caller gives up
    }

    /** A search for a group has to tell "nobody is there" from "somebody is there", and both from "I cannot ask". */
    private Mono<NotSentException> explained(String address, Throwable error) {
        String message = String.valueOf(error.getMessage());
        if (error instanceof Handshake.RefusedException refused) {
            Objection first = refused.first();
            if (first.refusal().isNotYet()) {
                return Mono.just(new NotSentException(first.refusal(), message, error));
            }
            Throwable cause = new DialRefusedException(DialRefusedException.Kind.HANDSHAKE, message, error);
            return Mono.just(
                    first.byPeer()
                            ? new NotSentException(first.refusal(), message, cause)
                            : new NotSentException(message, cause));
        }
        if (error instanceof Dialler.DialException dial) {
            DialRefusedException.Kind kind = dial.refused();
            if (kind != null) {
                return Mono.just(refused(kind, message, error));
            }
            if (dial.isBrokenOff()) {
                return TlsMismatch.at(address, wiring)
                        .map(why -> refused(
                                DialRefusedException.Kind.HANDSHAKE, "cannot reach " + address + ": " + why, error))
                        .defaultIfEmpty(new NotSentException(message, error));
            }
        }
        return Mono.just(new NotSentException(message, error));
    }

    private static NotSentException refused(DialRefusedException.Kind kind, String message, Throwable error) {
        return new NotSentException(message, new DialRefusedException(kind, message, error));
    }

    private Mono<ByteBuffer> ask(OutboundSession session, Payload request) {
        Duration timeout = wiring.config().requestTimeout();
        return Mono.defer(() -> session.socket().requestResponse(request))
                .timeout(
                        timeout,
                        Mono.error(TimeoutException::new),
                        wiring.loops().scheduler())
                .map(payload -> payload.getData())
                .switchIfEmpty(Mono.error(() -> new IllegalStateException("no answer was given")))
                .onErrorMap(error -> inOneLine(session, error))
                .contextWrite(LateErrors::ignored);
    }

    private RuntimeException inOneLine(OutboundSession session, Throwable error) {
        if (error instanceof RejectedException) {
            return new NotSentException("refused by " + session.address() + ": " + error.getMessage(), error);
        }
        String reason = error instanceof TimeoutException
                ? "no answer within " + wiring.config().requestTimeout().toMillis() + " ms"
                : String.valueOf(error.getMessage());
        return new UnansweredException(session, reason, error);
    }

    private static <T> Mono<T> notSent(String why) {
        return Mono.error(new NotSentException(why));
    }

    /** The request left, and no answer came: it may have been carried out. */
    static final class UnansweredException extends RuntimeException {
        private static final long serialVersionUID = 1;

        UnansweredException(OutboundSession session, String reason, Throwable cause) {
            super("a request to " + session.address() + " may or may not have been carried out: " + reason, cause);
        }
    }
}
