package io.reactorraft.server.http;

import io.reactorraft.coordination.internal.serving.ClientSessions;
import io.reactorraft.server.api.Json;
import io.reactorraft.server.api.Problem;
import io.reactorraft.server.text.Durations;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import reactor.core.publisher.Mono;
import tools.jackson.databind.JsonNode;

/** The parameters for a new session, which a client sends in the query or in a JSON body. */
record SessionParameters(String client, Duration time) {

    private static final List<String> NAMES = List.of("client", "time");
    private static final String DEFAULT_TIME = "15s";
    private static final int MAX_BYTES = 8 << 10;

    static Mono<SessionParameters> read(Exchange exchange) {
        Query query = exchange.query();
        query.only(Set.copyOf(NAMES));
        Mono<JsonNode> body =
                exchange.hasBody() ? JsonBody.read(exchange, "a session", MAX_BYTES) : Mono.just(Json.object());
        return body.map(json -> of(query, json));
    }

    private static SessionParameters of(Query query, JsonNode body) {
        // Missing: the body has no bytes. Some libraries send null when they are given no body.
        if (!body.isObject() && !body.isMissingNode() && !body.isNull()) {
            throw Problem.invalid("body", "must be an object with client and time");
        }
        JsonBody.only(body, "", NAMES);
        String client = value("client", query, body, "unnamed");
        if (client.isEmpty() || client.length() > ClientSessions.MAX_NAME) {
            throw Problem.invalid(
                    "client", "has 1 to " + ClientSessions.MAX_NAME + " characters, got " + client.length());
        }
        String time = value("time", query, body, DEFAULT_TIME);
        return new SessionParameters(client, Problem.checked("time", () -> Durations.parse(time)));
    }

    private static String value(String name, Query query, JsonNode body, String otherwise) {
        String inQuery = query.one(name);
        String inBody = body.path(name).isNumber() ? body.path(name).asString() : JsonBody.text(body, name);
        if (inQuery != null && inBody != null && !inQuery.equals(inBody)) {
            throw Problem.invalid(name, "is '" + inQuery + "' in the query and '" + inBody + "' in the body");
        }
        return inQuery != null ? inQuery : inBody != null ? inBody : otherwise;
    }
}
