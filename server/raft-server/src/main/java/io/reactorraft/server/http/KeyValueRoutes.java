package io.reactorraft.server.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.reactorraft.coordination.store.Commands;
import io.reactorraft.coordination.store.Key;
import io.reactorraft.coordination.store.Versioned;
import io.reactorraft.coordination.store.proto.Command;
import io.reactorraft.coordination.store.proto.Condition;
import io.reactorraft.coordination.store.proto.Result;
import io.reactorraft.server.api.Documents;
import io.reactorraft.server.api.Operations;
import io.reactorraft.server.api.Problem;
import io.reactorraft.server.api.ProblemType;
import io.reactorraft.server.api.Readiness;
import io.reactorraft.server.api.Replica;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** {@code /v1/kv/{key}}: one key at a time. Conditions travel in the command and are judged where it is applied. */
record KeyValueRoutes(Readiness gate) {

    private static final String PREFIX = "/v1/kv/";
    private static final String IDEMPOTENCY_KEY = "Idempotency-Key";

    /** The revision of the whole store that was read. It puts reads of different keys in order. */
    private static final String STORE_REVISION = "Store-Revision";

    Route route() {
        return new Route(PREFIX, Map.of("GET", this::get, "PUT", this::put, "DELETE", this::delete))
                .with(Route.Trait.HEEDS_CONDITIONS)
                .with(Route.Trait.KEYS);
    }

    private Mono<Answer> get(Exchange exchange) {
        Replica replica = gate.pass();
        Key key = key(exchange);
        Query query = exchange.query();
        query.only(Set.of("consistency", "revision"));
        Operations.At at =
                new Operations.At(Operations.consistency(query.one("consistency")), query.number("revision", 0));
        EntityTags ifMatch = EntityTags.parse(Conditions.IF_MATCH, exchange.header(Conditions.IF_MATCH));
        EntityTags ifNoneMatch = EntityTags.parse(Conditions.IF_NONE_MATCH, exchange.header(Conditions.IF_NONE_MATCH));
        return Operations.view(replica, at, exchange.remaining())
                .map(view -> {
                    Versioned found = view.get(key);
                    Answer answer =
                            found == null ? Answer.problem(Operations.noValue(key)) : got(found, ifMatch, ifNoneMatch);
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

    private Mono<Answer> put(Exchange exchange) {
        Replica replica = gate.pass();
        Key key = key(exchange);
        exchange.query().only(Set.of());
        Condition condition = Conditions.ofChange(exchange);
        String idempotencyKey = idempotencyKey(exchange);
        exchange.refuseHeader("Content-Range", "a value is replaced as a whole");
        refuseEncoded(exchange);
        return Body.read(exchange, "a value", Commands.MAX_VALUE_BYTES)
                .map(value -> Operations.once(idempotencyKey, Commands.put(key, value, condition)))
                .flatMap(command -> change(replica, command, exchange))
                .map(result -> Answer.json(Documents.put(result))
                        .with(HttpHeaderNames.ETAG, EntityTags.tag(result.getRevision())));
    }

    private Mono<Answer> delete(Exchange exchange) {
        Replica replica = gate.pass();
        Key key = key(exchange);
        exchange.query().only(Set.of());
        Command delete = Commands.delete(key, Conditions.ofChange(exchange));
        return change(replica, Operations.once(idempotencyKey(exchange), delete), exchange)
                .map(result -> Answer.json(Documents.deleted(result)));
    }

    private Mono<Result> change(Replica replica, Command command, Exchange exchange) {
        return gate.afterFirstElection(exchange.remaining())
                .then(Mono.defer(() -> Operations.change(replica, command, exchange.remaining())));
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
