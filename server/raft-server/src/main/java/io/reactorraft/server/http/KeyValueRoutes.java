package io.reactorraft.server.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.reactorraft.coordination.internal.store.Commands;
import io.reactorraft.coordination.internal.store.Key;
import io.reactorraft.coordination.internal.store.Lifetime;
import io.reactorraft.coordination.internal.store.Versioned;
import io.reactorraft.coordination.internal.store.proto.Command;
import io.reactorraft.coordination.internal.store.proto.Condition;
import io.reactorraft.coordination.internal.store.proto.Result;
import io.reactorraft.server.access.PortAccess;
import io.reactorraft.server.access.Role;
import io.reactorraft.server.api.Documents;
import io.reactorraft.server.api.Fields;
import io.reactorraft.server.api.Json;
import io.reactorraft.server.api.Operations;
import io.reactorraft.server.api.Problem;
import io.reactorraft.server.api.ProblemType;
import io.reactorraft.server.api.Replica;
import io.reactorraft.server.api.RequestGate;
import io.reactorraft.server.api.TransactionDocument;
import io.reactorraft.server.http.Route.Trait;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import tools.jackson.databind.JsonNode;

/** Single keys, transactions and compaction. Conditions travel in the command and are judged where it is applied. */
record KeyValueRoutes(RequestGate gate, PortAccess portAccess) {

    private static final String PREFIX = "/v1/kv/";
    private static final String IDEMPOTENCY_KEY = "Idempotency-Key";

    /** The revision of the whole store that was read. It puts reads of different keys in order. */
    private static final String STORE_REVISION = "Store-Revision";

    List<Route> routes() {
        return List.of(
                new Route(
                        PREFIX,
                        Map.of("GET", this::get, "PUT", this::put, "DELETE", this::delete),
                        Trait.HEEDS_CONDITIONS,
                        Trait.BY_PREFIX,
                        Trait.KEYS),
                new Route("/v1/transactions", Map.of("POST", this::transact), Trait.BY_PREFIX, Trait.KEYS),
                new Route("/v1/compact", Map.of("POST", this::compact)));
    }

    private Mono<Answer> get(Exchange exchange) {
        Replica replica = gate.pass();
        Key key = key(exchange);
        exchange.permit().require(Role.READ, key.toString());
        Query query = exchange.parameters("consistency", "revision");
        Operations.At at =
                new Operations.At(Operations.consistency(query.one("consistency")), query.number("revision", 0));
        EntityTags ifMatch = EntityTags.parse(Conditions.IF_MATCH, exchange.header(Conditions.IF_MATCH));
        EntityTags ifNoneMatch = EntityTags.parse(Conditions.IF_NONE_MATCH, exchange.header(Conditions.IF_NONE_MATCH));
        return Operations.view(replica, at, exchange.remaining())
                .map(view -> {
                    Versioned found = view.get(key);
                    Answer answer = found == null
                            ? Answer.problem(Operations.noValue(key))
                            : withLifetime(got(found, ifMatch, ifNoneMatch), found.lifetime());
                    return answer.with(STORE_REVISION, Long.toString(view.revision()));
                })
                // Values that were read alone: the answer to a change must not be refused for want of room.
                .doOnNext(answer -> exchange.take(answer.body().size()));
    }

    /** The conditions count only where there is a value: RFC 9110, 13.2.1. */
    private static Answer got(Versioned found, @Nullable EntityTags ifMatch, @Nullable EntityTags ifNoneMatch) {
        long revision = found.revision();
        if (ifMatch != null && !ifMatch.matchStrongly(revision)) {
            throw Problem.precondition(revision);
        }
        boolean known = ifNoneMatch != null && ifNoneMatch.matchWeakly(revision);
        Answer answer =
                known ? Answer.notModified() : new Answer(200, "application/octet-stream", found.value(), Map.of());
        return answer.with(HttpHeaderNames.ETAG, EntityTags.tag(revision));
    }

    private static Answer withLifetime(Answer answer, @Nullable Lifetime lifetime) {
        if (lifetime == null) {
            return answer;
        }
        return lifetime.hasDeadline()
                ? answer.with(
                        "Key-Expires-At",
                        Instant.ofEpochMilli(lifetime.deadlineMillis()).toString())
                : answer.with("Key-Session", Long.toString(lifetime.session()));
    }

    private Mono<Answer> put(Exchange exchange) {
        Replica replica = gate.pass();
        Key key = key(exchange);
        Fields options = options(exchange.parameters("ttl", "session", "lock", "fence"));
        Condition condition = Conditions.ofChange(exchange);
        String idempotencyKey = idempotencyKey(exchange);
        exchange.refuseHeader("Content-Range", "a value is replaced as a whole");
        refuseEncoded(exchange);
        return Body.read(exchange, "a value", Commands.MAX_VALUE_BYTES)
                .map(value -> TransactionDocument.withOptions(Commands.put(key, value, condition), options))
                .map(put -> Operations.once(idempotencyKey, put))
                .flatMap(command -> change(replica, command, exchange))
                .onErrorMap(Problem.class, Problem::ofSingleWrite)
                .map(result -> Answer.json(Documents.put(result))
                        .with(HttpHeaderNames.ETAG, EntityTags.tag(result.getRevision())));
    }

    private Mono<Answer> delete(Exchange exchange) {
        Replica replica = gate.pass();
        Key key = key(exchange);
        Fields options = options(exchange.parameters("lock", "fence"));
        Command delete = TransactionDocument.withOptions(Commands.delete(key, Conditions.ofChange(exchange)), options);
        return change(replica, Operations.once(idempotencyKey(exchange), delete), exchange)
                .onErrorMap(Problem.class, Problem::ofSingleWrite)
                .map(result -> Answer.json(Documents.deleted(result)));
    }

    /** The parameters of the query, as RSocket has them in its document. */
    private static Fields options(Query query) {
        return new Fields(Json.object()
                .put("ttl", query.one("ttl"))
                .put("session", query.number("session", 1))
                .put("lock", query.one("lock"))
                .put("fence", query.number("fence", 1)));
    }

    private Mono<Answer> transact(Exchange exchange) {
        Replica replica = exchange.pass(gate);
        String idempotencyKey = idempotencyKey(exchange);
        return JsonBody.read(exchange, "the document of a transaction", TransactionDocument.MAX_BYTES)
                .flatMap(body -> change(replica, Operations.once(idempotencyKey, transaction(body)), exchange)
                        .map(Documents::transaction))
                .map(Answer::json);
    }

    private static Command transaction(JsonNode body) {
        if (!body.isObject()) {
            throw Problem.invalid("body", "must be an object with if and then");
        }
        JsonBody.only(body, "", List.of("if", "then"));
        return TransactionDocument.read(new Fields(body));
    }

    private Mono<Answer> compact(Exchange exchange) {
        Replica replica = gate.pass();
        Long revision = exchange.parameters("revision").number("revision", 0);
        JsonBody.refuseOtherPages(exchange);
        // If a revision in the body were ignored, more would be forgotten than the caller wants.
        return Body.read(exchange, "the body", TransactionDocument.MAX_BYTES)
                .flatMap(body -> List.of("", "{}").contains(body.toStringUtf8().strip())
                        ? Operations.compact(replica, revision, exchange.remaining())
                        : Mono.error(Problem.invalid("body", "must be empty: give the revision in the query")))
                .map(compacted -> Answer.json(Documents.compacted(compacted)));
    }

    private Mono<Result> change(Replica replica, Command command, Exchange exchange) {
        return exchange.permit().change(command, allowed -> propose(replica, allowed, exchange));
    }

    private Mono<Result> propose(Replica replica, Command command, Exchange exchange) {
        return gate.afterFirstElection(exchange.remaining())
                .then(Operations.checkSession(
                        command,
                        session -> new SessionAccess(portAccess, exchange, replica.sessions(), session).mayOwnKeys(),
                        exchange.remaining()))
                .flatMap(checked -> Operations.change(replica, checked, exchange.remaining()));
    }

    private static Key key(Exchange exchange) {
        return Operations.key(PercentEncoding.decodePath("key", exchange.path().substring(PREFIX.length())));
    }

    private static @Nullable String idempotencyKey(Exchange exchange) {
        List<String> given = exchange.header(IDEMPOTENCY_KEY);
        if (given.size() > 1) {
            throw Problem.invalid(IDEMPOTENCY_KEY, "a change has one key, this one " + given.size());
        }
        return given.isEmpty() ? null : given.get(0);
    }

    /** A GET could not give back what was stored under a coding: readers would get bytes that nobody wrote. */
    private static void refuseEncoded(Exchange exchange) {
        for (String coding : exchange.header(HttpHeaderNames.CONTENT_ENCODING)) {
            if (!coding.trim().equalsIgnoreCase("identity")) {
                throw Problem.of(ProblemType.MEDIA_TYPE, "a value is stored as it is, without the encoding " + coding);
            }
        }
    }
}
