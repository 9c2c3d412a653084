package io.reactorraft.server.http;

import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.reactorraft.coordination.internal.serving.ClientSessions;
import io.reactorraft.coordination.internal.serving.ClientSessions.Kind;
import io.reactorraft.coordination.internal.serving.ClientSessions.Request;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Free;
import io.reactorraft.coordination.proto.Result;
import io.reactorraft.server.access.Need;
import io.reactorraft.server.access.Permit;
import io.reactorraft.server.access.PortAccess;
import io.reactorraft.server.access.Role;
import io.reactorraft.server.api.Documents;
import io.reactorraft.server.api.LockAnswers;
import io.reactorraft.server.api.LockNames;
import io.reactorraft.server.api.Problem;
import io.reactorraft.server.api.ProblemType;
import io.reactorraft.server.api.Replica;
import io.reactorraft.server.api.RequestGate;
import io.reactorraft.server.http.Route.Trait;
import io.reactorraft.server.text.Durations;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import reactor.core.publisher.Mono;
import tools.jackson.databind.node.ObjectNode;

/**
 * {@code /v1/sessions}, {@code /v1/locks/{name}}, {@code /v1/leaderships/{name}} and {@code /v1/free}. A client that goes away while it
 * waits keeps its place until its session ends: it may only have lost its connection.
 */
record LockRoutes(RequestGate gate, PortAccess portAccess) {

    /** The longest time that one request may wait for a lock. */
    static final Duration MAX_WAIT = Duration.ofHours(1);

    /** The header that tells how long a new session lasts without a heartbeat. */
    private static final String SESSION_TIME = "Session-Time";

    private static final Pattern SAYS_NOTHING = Pattern.compile("\\s*+(\\{\\s*+}|null|\"\")?\\s*+");
    private static final int MAX_BODY_BYTES = 8 << 10;
    private static final String SESSIONS = "/v1/sessions/";

    List<Route> routes() {
        ListRoutes lists = new ListRoutes(gate);
        Map<String, Route.Handler> ofSession = Map.of(
                "GET",
                exchange -> lists.session(exchange, session(exchange)),
                "PUT",
                this::heartbeat,
                "DELETE",
                this::end);
        return List.of(
                new Route(
                        "/v1/sessions",
                        Map.of("GET", lists::sessions, "POST", this::open),
                        Trait.KEYS,
                        Trait.BY_PREFIX),
                new Route("/v1/locks", Map.of("GET", exchange -> lists.names(exchange, Kind.LOCK)), Trait.BY_PREFIX),
                new Route(
                        "/v1/leaderships",
                        Map.of("GET", exchange -> lists.names(exchange, Kind.LEADERSHIP)),
                        Trait.BY_PREFIX),
                new Route(SESSIONS, ofSession, Trait.KEYS, Trait.BY_PREFIX, Trait.HEARTBEATS, Trait.GIVES_BACK),
                new Route("/v1/free", Map.of("POST", this::free)),
                names("/v1/locks/", Kind.LOCK),
                names("/v1/leaderships/", Kind.LEADERSHIP));
    }

    private Route names(String path, Kind kind) {
        Map<String, Route.Handler> handlers = Map.of(
                "GET", exchange -> get(exchange, kind, path),
                "PUT", exchange -> take(exchange, kind, path),
                "DELETE", exchange -> release(exchange, kind, path));
        return new Route(path, handlers, Trait.KEYS, Trait.BY_PREFIX, Trait.GIVES_BACK);
    }

    private Mono<Answer> open(Exchange exchange) {
        Replica replica = gate.pass();
        ClientSessions sessions = replica.sessions();
        JsonBody.refuseOtherPages(exchange);
        Permit permit = exchange.permit();
        long caller = permit.caller().id();
        // The first version of the rules does not remember who has opened a session.
        Mono<Void> remembersCaller = caller != 0
                ? replica.requireClientCommands("sessions of callers with tokens", exchange.remaining())
                : Mono.empty();
        return SessionParameters.read(exchange)
                .doOnNext(asked -> permit.require(Need.ofClientName(asked.client())))
                .delayUntil(asked -> remembersCaller)
                .flatMap(asked -> LockAnswers.within(
                                exchange.remaining(),
                                Problem.checked("time", () -> sessions.open(asked.client(), asked.time(), caller)))
                        .map(opened -> opened(exchange, opened.number(), asked.time())));
    }

    /** Scripts take all digits of the body for the session. So the time is in the body only for clients that are known to speak JSON. */
    private static Answer opened(Exchange exchange, long session, Duration time) {
        Accept.MediaRange json = new Accept(exchange.header(HttpHeaderNames.ACCEPT)).wish("application", "json");
        ObjectNode body = Documents.session(session);
        if (exchange.hasBody() || (json.quality() > 0 && json.precision() == 2)) {
            body.put("time", Durations.text(time));
        }
        return Answer.json(body).with(SESSION_TIME, Durations.text(time));
    }

    private Mono<Answer> heartbeat(Exchange exchange) {
        ClientSessions sessions = exchange.pass(gate).sessions();
        long session = session(exchange);
        SessionAccess access = new SessionAccess(portAccess, exchange, sessions, session);
        return refuseBody(exchange, "a session keeps the time with which it was opened")
                .then(Mono.defer(() -> LockAnswers.within(exchange.remaining(), access.heartbeat())))
                .map(confirmed -> Answer.json(Documents.session(session)));
    }

    private Mono<Answer> end(Exchange exchange) {
        ClientSessions sessions = exchange.pass(gate).sessions();
        long session = session(exchange);
        return LockAnswers.ofEnd(exchange.remaining(), new SessionAccess(portAccess, exchange, sessions, session).end())
                .map(ended -> Answer.json(Documents.session(session)));
    }

    /** A client must not believe that its body was heeded. Some libraries send an empty one with every PUT. */
    private static Mono<Void> refuseBody(Exchange exchange, String why) {
        if (!exchange.hasBody()) {
            return Mono.empty();
        }
        return Body.read(exchange, "the body", MAX_BODY_BYTES)
                .filter(body -> !SAYS_NOTHING.matcher(body.toStringUtf8()).matches())
                .flatMap(body -> Mono.error(Problem.invalid("body", "this request takes no body: " + why)));
    }

    private static long session(Exchange exchange) {
        return Query.number("session", exchange.path().substring(SESSIONS.length()), 1);
    }

    private Mono<Answer> get(Exchange exchange, Kind kind, String path) {
        ClientSessions sessions = exchange.pass(gate).sessions();
        String name = name(exchange, path);
        exchange.permit().require(Role.READ, name);
        return LockAnswers.within(exchange.remaining(), sessions.holder(kind, name), "the read")
                .map(holder -> Answer.json(Documents.holder(holder)))
                .switchIfEmpty(Mono.error(() -> Problem.of(ProblemType.NOT_FOUND, "nobody has '" + name + "'")));
    }

    private Mono<Answer> take(Exchange exchange, Kind kind, String path) {
        ClientSessions sessions = gate.pass().sessions();
        Query query = exchange.parameters("session", "request", "wait");
        Request request = request(exchange, query, kind, path);
        // A release skips this check, because old data may hold a lock with an invalid name.
        Problem.checked("name", () -> LockNames.check(request.name()));
        exchange.permit().require(Role.WRITE, request.name()); // a release needs only the session
        Duration wait = Problem.checked("wait", () -> Durations.parseOrZero(query.one("wait", "0s")));
        if (wait.compareTo(MAX_WAIT) > 0) {
            throw Problem.invalid("wait", "is at most " + MAX_WAIT.toHours() + "h: ask again after that");
        }
        Mono<ClientSessions.Answer> take = new SessionAccess(portAccess, exchange, sessions, request.session())
                .change(sessions.take(request, wait));
        return refuseBody(exchange, "session, request and wait belong in the query")
                .then(Mono.defer(() -> LockAnswers.within(exchange.remaining().plus(wait), take, request)))
                .map(taken -> Answer.json(Documents.fence(taken.number())));
    }

    private Mono<Answer> release(Exchange exchange, Kind kind, String path) {
        ClientSessions sessions = gate.pass().sessions();
        Query query = exchange.parameters("session", "request");
        Request request = request(exchange, query, kind, path);
        SessionAccess access = new SessionAccess(portAccess, exchange, sessions, request.session());
        return LockAnswers.ofRelease(exchange.remaining(), access.change(sessions.release(request)))
                .map(released -> Answer.json(Documents.request(request)));
    }

    /** The request names the fencing token, so that a late or repeated request cannot take the lock from its next holder. */
    private Mono<Answer> free(Exchange exchange) {
        Replica replica = exchange.pass(gate);
        return JsonBody.read(exchange, "a lock", MAX_BODY_BYTES).flatMap(body -> {
            JsonBody.only(body, "", List.of("lock", "fence"));
            String lock = JsonBody.name(body, "lock", ClientSessions.MAX_NAME);
            if (!body.has("fence")) {
                throw Problem.invalid("fence", "is missing: the list of locks shows the holder's fencing token");
            }
            long fence = Query.number("fence", body.path("fence").toString(), 1);
            Command command = Command.newBuilder()
                    .setFree(Free.newBuilder().setName(lock).setFence(fence))
                    .build();
            exchange.permit().log("Freeing the lock '" + lock + "'", "requested");
            return LockAnswers.ofOperator(replica, command, exchange.remaining())
                    .filter(result -> result.getOutcome() == Result.Outcome.DONE)
                    .map(result -> Answer.json(Documents.session(result.getNumber())))
                    .switchIfEmpty(Mono.error(() -> Problem.at(
                            ProblemType.REFUSED,
                            "fence",
                            "the lock '" + lock + "' is not held with the fencing token " + fence)));
        });
    }

    private static Request request(Exchange exchange, Query query, Kind kind, String path) {
        long session = required(query, "session");
        long number = required(query, "request");
        String name = name(exchange, path);
        return Problem.checked("name", () -> new Request(kind, name, session, number));
    }

    private static long required(Query query, String parameter) {
        Long number = query.number(parameter, 1);
        if (number == null) {
            throw Problem.invalid(parameter, "is missing");
        }
        return number;
    }

    private static String name(Exchange exchange, String path) {
        ByteString name = PercentEncoding.decodePath("name", exchange.path().substring(path.length()));
        if (!name.isValidUtf8()) {
            throw Problem.invalid("name", "must be UTF-8");
        }
        return name.toStringUtf8();
    }
}
