package io.reactorraft.server.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpVersion;
import io.reactorraft.server.access.PortAccess;
import io.reactorraft.server.access.Reach;
import io.reactorraft.server.access.Role;
import io.reactorraft.server.api.Problem;
import io.reactorraft.server.api.Problems;
import io.reactorraft.server.metrics.ServerMetrics;
import io.reactorraft.server.store.ClientBytes;
import io.reactorraft.server.trace.TraceParent;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.netty.channel.AbortedException;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;
import reactor.util.context.Context;

/** Takes a request from the socket to its route and the reply back; whatever goes wrong on the way becomes a problem. */
final class Router {

    /** Where Reactor looks for who takes errors that nobody waits for any more. */
    private static final String LATE_ERRORS = "reactor.onErrorDropped.local";

    private static final Logger LOG = LoggerFactory.getLogger(Router.class);

    /**
     * A client that still sends a body which nobody wants gets this long to notice the answer: closing at once would
     * reset the connection, and the answer with it.
     */
    static final Duration LINGER = Duration.ofSeconds(1);

    private final List<Route> routes;
    private final HostCheck hosts;
    private final PortAccess portAccess;
    private final ClientBytes clients;
    private final Duration timeout;
    private final AtomicInteger inFlight;
    private final ServerMetrics metrics;

    /** Counts the requests that are being answered in {@code inFlight}. */
    Router(
            List<Route> routes,
            HostCheck hosts,
            PortAccess portAccess,
            HttpSettings settings,
            ClientBytes clients,
            AtomicInteger inFlight,
            ServerMetrics metrics) {
        this.routes = List.copyOf(routes);
        this.hosts = hosts;
        this.portAccess = portAccess;
        this.clients = clients;
        this.timeout = settings.requestTimeout();
        this.inFlight = inFlight;
        this.metrics = metrics;
    }

    List<Route> routes() {
        return routes;
    }

    /** Answers one request; called on an event loop. Never fails: what cannot be answered is closed. */
    Mono<Void> handle(HttpServerRequest request, HttpServerResponse response) {
        return Mono.using(
                        () -> {
                            inFlight.incrementAndGet();
                            return new Exchange(request, clients.share(), timeout);
                        },
                        exchange -> answer(exchange)
                                .onErrorResume(
                                        error -> !(error instanceof AbortedException), // nobody is left to hear it
                                        error -> Mono.just(Answer.problem(Problems.of(error, !exchange.isRead()))))
                                .flatMap(reply -> write(exchange, reply, response))
                                .onErrorResume(error -> abandon(exchange, error)),
                        exchange -> {
                            exchange.close();
                            inFlight.decrementAndGet();
                        })
                .contextWrite(Router::withoutLateErrors);
    }

    /** Without this, Reactor logs a stack for each client that leaves at the moment of its answer. */
    static Context withoutLateErrors(Context context) {
        Consumer<Throwable> ignored = late -> LOG.debug("after the end of a request: {}", late.toString());
        return context.put(LATE_ERRORS, ignored);
    }

    private Mono<Reply> answer(Exchange exchange) {
        return Mono.defer(() -> find(exchange).handle(exchange))
                .map(Reply.class::cast)
                .doOnNext(reply -> {
                    if (reply instanceof Answer answer && exchange.isRead()) { // a change that was made is not denied
                        exchange.takeForAnswer(answer.body().size());
                    }
                })
                .switchIfEmpty(Mono.error(() -> new IllegalStateException("no answer for " + exchange.path())))
                .contextWrite(context -> TraceParent.addTo(context, exchange.header(TraceParent.NAME)));
    }

    private Route.Handler find(Exchange exchange) {
        hosts.check(exchange.request().version(), exchange.header(HttpHeaderNames.HOST), exchange.authority());
        for (Route route : routes) {
            if (route.matches(exchange.path())) {
                exchange.took(route);
                refuseBeyondLimit(exchange, route);
                Role needed = route.needs(exchange);
                if (needed != null) {
                    admit(exchange, needed, route.reach());
                }
                Route.Handler handler = route.handler(exchange);
                if (handler == null) {
                    throw Problem.methodNotAllowed(exchange.method(), route.allowed());
                }
                if (!exchange.isRead() && !route.has(Route.Trait.HEEDS_CONDITIONS)) {
                    Conditions.refuse(exchange);
                }
                return handler;
            }
        }
        admit(exchange, Role.READ, Reach.BY_PREFIX); // strangers do not learn what there is
        throw exchange.notFound();
    }

    private void admit(Exchange exchange, Role needed, Reach reach) {
        String asked = exchange.method() + " " + exchange.route();
        exchange.setPermit(portAccess.admit(exchange.credentials(), needed, reach, asked), needed);
    }

    private static void refuseBeyondLimit(Exchange exchange, Route route) {
        String refusal = exchange.refusal();
        if (refusal != null && !route.isUrgent(exchange)) {
            throw Problem.overloaded(refusal, LINGER);
        }
    }

    private Mono<Void> write(Exchange exchange, Reply reply, HttpServerResponse response) {
        if (exchange.refusal() != null) {
            response.keepAlive(false);
        }
        if (exchange.request().version().compareTo(HttpVersion.HTTP_1_1) < 0) {
            response.chunkedTransfer(false); // such a client knows no chunks: the end of the connection ends the body
        }
        if (reply instanceof EventStream<?> stream) {
            return stream.writeTo(response, exchange.isHead())
                    .takeUntilOther(exchange.permit().dismissal().onErrorComplete(Problem.class));
        }
        if (!(reply instanceof Answer answer)) {
            // The error breaks the connection: the client must not take a part for the whole.
            return reply.writeTo(response, exchange.isHead())
                    .takeUntilOther(exchange.permit().dismissal());
        }
        metrics.answered(exchange.route(), answer.status(), exchange.nanos());
        if (exchange.isAdministration()) {
            exchange.permit().log(exchange.method() + " " + exchange.path(), "answered " + answer.status());
        }
        boolean unread = exchange.hasBody() && !exchange.bodyRead();
        Mono<Void> written = unread
                ? answer.writeAndHold(response, exchange.isHead(), drain(exchange))
                : answer.writeTo(response, exchange.isHead());
        return written.timeout(timeout.plus(LINGER)); // a client that does not read must not hold the value for ever
    }

    /** Throws away what the client still sends, for a moment. */
    private static Mono<Void> drain(Exchange exchange) {
        return exchange.bodyTaken()
                ? Mono.delay(LINGER).then()
                : exchange.request().receive().take(LINGER).then();
    }

    /** The answer, or its body, did not get through: nothing is left but to close. */
    private static Mono<Void> abandon(Exchange exchange, Throwable error) {
        if (!AbortedException.isConnectionReset(error)) {
            LOG.debug("{} {} could not be answered", exchange.method(), exchange.path(), error);
        }
        return Mono.fromRunnable(() -> exchange.request().withConnection(connection -> connection.dispose()));
    }
}
