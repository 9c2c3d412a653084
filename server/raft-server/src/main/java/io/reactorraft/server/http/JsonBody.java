package io.reactorraft.server.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.reactorraft.coordination.internal.store.Key;
import io.reactorraft.server.api.Json;
import io.reactorraft.server.api.Problem;
import io.reactorraft.server.api.ProblemType;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import tools.jackson.databind.JsonNode;

/**
 * Reads the body of a request for an action. It accepts only JSON, which a form on another site's page cannot send. A
 * POST route that needs no body must call {@link #refuseOtherPages}, which checks the request's origin.
 */
final class JsonBody {

    private JsonBody() {}

    /** The whole body, which is called {@code what} in a refusal. */
    static Mono<JsonNode> read(Exchange exchange, String what, int maxBytes) {
        requireJson(exchange);
        return Body.read(exchange, what, maxBytes).map(body -> {
            try {
                JsonNode tree = Json.parseRequest(body.toByteArray());
                exchange.take(Json.treeBytes(tree));
                return tree;
            } catch (IOException garbled) {
                throw Json.refusal("body", "JSON", garbled);
            }
        });
    }

    /** A form on somebody's page can send text, but not JSON. */
    private static void requireJson(Exchange exchange) {
        String type = exchange.headers().get(HttpHeaderNames.CONTENT_TYPE, "");
        if (!type.split(";", 2)[0].trim().equalsIgnoreCase("application/json")) {
            throw Problem.at(ProblemType.MEDIA_TYPE, "Content-Type", "must be application/json, got '" + type + "'");
        }
    }

    /**
     * For what is asked without a body: a browser sends such a POST for any page, without asking us first, but it says for
     * which one. A proxy may have put another name into {@code Host}. The browser knows better than we do whether the page
     * is of the site that it asks, and lets no page set the other headers.
     */
    static void refuseOtherPages(Exchange exchange) {
        if (exchange.hasBody()) {
            requireJson(exchange);
        }
        String origin = exchange.headers().get(HttpHeaderNames.ORIGIN);
        String site = exchange.headers().get("Sec-Fetch-Site");
        String host =
                exchange.headers().get("X-Forwarded-Host", exchange.headers().get(HttpHeaderNames.HOST));
        boolean isOwnPage = site != null
                ? site.equals("same-origin") || site.equals("none")
                : origin == null || origin.equals("http://" + host) || origin.equals("https://" + host);
        if (!isOwnPage) {
            throw Problem.at(
                    ProblemType.FORBIDDEN,
                    "Origin",
                    "a page of another site may not ask for this: '" + origin + "' is not '" + host + "'");
        }
    }

    /** Refuses an object that has any other field: a misspelt one would ask for something else than was meant. */
    static void only(JsonNode body, String where, List<String> names) {
        body.propertyNames().forEach(name -> {
            if (!names.contains(name)) {
                throw Problem.invalid(
                        where + name, "there is no field '" + name + "' here: " + String.join(", ", names));
            }
        });
    }

    /** The text under this name; null where it is not there. */
    static @Nullable String text(JsonNode body, String name) {
        JsonNode value = body.path(name);
        if (value.isMissingNode() || value.isNull()) {
            return null;
        }
        if (!value.isString() || value.asString().isBlank()) {
            throw Problem.invalid(name, "must be text");
        }
        return value.asString();
    }

    /** The name of a lock or a job, which must be there. Java clients may choose any text, also a blank one. */
    static String name(JsonNode body, String field, int maxLength) {
        JsonNode value = body.path(field);
        if (!value.isString() || value.asString().isEmpty() || value.asString().length() > maxLength) {
            throw Problem.invalid(
                    field,
                    value.isMissingNode() ? "is missing" : "must be a text of 1 to " + maxLength + " characters");
        }
        return Problem.checked(field, () -> Key.encoded(value.asString(), "a name"))
                .toStringUtf8();
    }

    /** Whether the field is true; null where it is not there. */
    static @Nullable Boolean flag(JsonNode body, String name, String where) {
        JsonNode value = body.path(name);
        if (!value.isMissingNode() && !value.isBoolean()) {
            throw Problem.invalid(where + name, "must be true or false");
        }
        return value.isMissingNode() ? null : value.asBoolean();
    }
}
