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
 * Sends requests to an address, over the open connection to a peer if there is one, and otherwise over a temporary connection. A request
 * waits in the connection's {@code RequestQueue} while the socket is full.
 *
 * <p>Errors distinguish requests that were certainly not executed from those that may have been. Callers retry only the former.
 */
final class Requests {

    /** The maximum number of concurrent temporary connections. */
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
                        over(groupId, address, session -> session.requests().ahead(bytes, ask(session, payload))))
                .contextWrite(LateErrors::ignored); // the queue may refuse a request just as its caller cancels
    }

    Mono<ByteBuffer> requestInTurn(String groupId, String address, Supplier<@Nullable ByteBuffer> body) {
        Mono<Payload> payload = Mono.defer(() -> {
            ByteBuffer bytes = body.get();
            return bytes == null ? Mono.empty() : payload(groupId, bytes);
        });
        return over(
                        groupId,
                        address,
                        session ->
                                session.requests().inTurn(groupId, payload.flatMap(request -> ask(session, request))))
                .contextWrite(LateErrors::ignored);
    }

    private Mono<Payload> payload(String groupId, ByteBuffer body) {
        int limit = wiring.config().maxMessageBytes();
        return body.remaining() > limit
                ? notSent("the request has " + body.remaining() + " bytes, more than maxMessageBytes=" + limit)
                : Mono.just(new RequestRoute(RequestRoute.Kind.REQUEST, groupId).payload(body));
    }

    /** Finds or opens a connection to the address, and runs the exchange on it. */
    private Mono<ByteBuffer> over(
            String groupId, String address, Function<OutboundSession, Mono<ByteBuffer>> exchange) {
        PeerLink link = links.at(address);
        OutboundSession session = link == null ? null : link.session();
        Refusal notYet = link == null ? null : link.awaitedStart(groupId);
        if (notYet != null) {
            // Fail fast. Hundreds of groups may poll a starting peer, and a connection for each would slow it down.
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
     * Whether the connection is known to lead to the address. An address that only the peer itself announced is not enough, because the
     * purpose of the request may be to test whether that address is reachable.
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
                .contextWrite(LateErrors::ignored); // the dial may fail just as its caller cancels
    }

    /** Classifies a failed dial. Discovery must distinguish a closed port, a running member, and an address that is unreachable. */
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

    /** The request was sent but got no successful response, so it may have been executed. */
    static final class UnansweredException extends RuntimeException {
        private static final long serialVersionUID = 1;

        UnansweredException(OutboundSession session, String reason, Throwable cause) {
            super("a request to " + session.address() + " may or may not have been carried out: " + reason, cause);
        }
    }
}
