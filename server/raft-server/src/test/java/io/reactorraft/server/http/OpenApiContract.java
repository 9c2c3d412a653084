package io.reactorraft.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.InputFormat;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.dialect.Dialects;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.reactorraft.server.http.HttpFixture.Response;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/** Finds the schemas of a request or an answer in an OpenAPI document, and lets a stock validator judge each part. */
final class OpenApiContract {

    private static final SchemaRegistry VALIDATOR = SchemaRegistry.withDialect(
            Dialects.getOpenApi30(), registry -> registry.schemaLoader(loader -> loader.fetchRemoteResources(false)));

    /** They are for HTTP itself, for proxies and for browsers. Every other header needs an entry. */
    private static final Set<String> GENERAL_HEADERS = Set.of(
            "accept",
            "authorization",
            "cache-control",
            "connection",
            "content-length",
            "content-security-policy",
            "content-type",
            "date",
            "referrer-policy",
            "transfer-encoding",
            "x-accel-buffering",
            "x-content-type-options");

    private final List<Operation> operations = new ArrayList<>();

    OpenApiContract(JsonNode served) {
        JsonNode document = served.deepCopy();
        // The served schemas are open, because later releases add fields. This release must have no other fields than
        // these.
        closeAndResolve(document, document);
        document.path("paths")
                .forEachEntry((path, item) -> item.forEachEntry((method, entry) -> {
                    if (!method.equals("parameters")) {
                        List<JsonNode> parameters = Stream.of(item, entry)
                                .flatMap(it -> it.path("parameters").valueStream())
                                .toList();
                        operations.add(new Operation(method.toUpperCase(Locale.ROOT), path, parameters, entry));
                    }
                }));
    }

    private static void closeAndResolve(JsonNode document, JsonNode node) {
        if (node instanceof ObjectNode object) {
            if (object.has("$ref")) {
                object.setAll((ObjectNode)
                        document.requiredAt(object.remove("$ref").asString().substring(1)));
            }
            if (object.has("properties")) {
                object.put("additionalProperties", false);
            }
        }
        node.forEach(child -> closeAndResolve(document, child));
    }

    List<Operation> operations() {
        return List.copyOf(operations);
    }

    Operation operation(String method, String uri) {
        String path = new QueryStringDecoder(uri).rawPath();
        return operations.stream()
                .filter(it -> it.method().equals(method) && path.matches(it.pathWith("[^/]+")))
                .findFirst()
                .orElseThrow(() -> new AssertionError("the document has no entry for " + method + " " + path));
    }

    /** One method of one path, with all references resolved. */
    record Operation(String method, String path, List<JsonNode> parameters, JsonNode entry) {

        String pathWith(String value) {
            return path.replaceAll("\\{\\w+}", value);
        }

        /** The parameters in the query, the path or the headers, by their names. */
        Map<String, JsonNode> parametersIn(String place) {
            return parameters.stream()
                    .filter(it -> it.path("in").asString().equals(place))
                    .collect(Collectors.toMap(it -> it.path("name").asString(), it -> it));
        }

        void checkRequest(String uri, Map<String, String> headers, String body) {
            QueryStringDecoder target = new QueryStringDecoder(uri);
            Map<String, String> query = new HashMap<>();
            target.parameters().forEach((name, values) -> query.put(name, values.get(0)));
            checkValues(parametersIn("query"), query);
            checkValues(parametersIn("path"), variables(target.rawPath()));
            checkValues(byLowerCase(parametersIn("header").entrySet()), byLowerCase(headers.entrySet()));
            JsonNode requestBody = entry.path("requestBody");
            if (!body.isEmpty() || requestBody.path("required").asBoolean()) {
                checkBody(requestBody, headers.getOrDefault("Content-Type", ""), body);
            }
        }

        private Map<String, String> variables(String requested) {
            String[] names = path.split("/", -1);
            String[] values = requested.split("/", -1);
            Map<String, String> variables = new HashMap<>();
            for (int i = 0; i < names.length; i++) {
                if (names[i].startsWith("{")) {
                    variables.put(names[i].replaceAll("[{}]", ""), QueryStringDecoder.decodeComponent(values[i]));
                }
            }
            return variables;
        }

        void checkAnswer(Response answer) {
            JsonNode responses = entry.path("responses");
            String status = Integer.toString(answer.status());
            JsonNode response = responses.path(responses.has(status) ? status : "default");
            String contentType = answer.header("Content-Type");
            if (contentType.equals("application/problem+json")) { // otherwise the default would allow every status
                String name = answer.json().path("type").asString().replace("urn:reactor-raft:problem:", "");
                assertThat(response.path("description").asString())
                        .as("the problems of %s", this)
                        .contains("- `" + name + "` (" + status + ")");
            }
            checkValues(byLowerCase(response.path("headers").properties()), byLowerCase(answer.headers()));
            if (response.has("content") || answer.bytes().length > 0) {
                checkBody(response, contentType, answer.body());
            }
        }

        private void checkValues(Map<String, JsonNode> documented, Map<String, String> given) {
            assertThat(given.keySet()).as("parameters or headers of %s", this).isSubsetOf(documented.keySet());
            documented.forEach((name, parameter) -> {
                String value = given.get(name);
                JsonNode schema = parameter.path("schema");
                if (value == null) {
                    assertThat(parameter.path("required").asBoolean())
                            .as("%s lacks %s", this, name)
                            .isFalse();
                } else {
                    boolean isText = schema.path("type").asString().equals("string");
                    validate(name, schema, isText ? StringNode.valueOf(value).toString() : value);
                }
            });
        }

        private void checkBody(JsonNode documented, String contentType, String body) {
            String mediaType = contentType.replaceFirst(";.*", "");
            JsonNode content = documented.path("content").path(mediaType);
            assertThat(content.isObject())
                    .as("%s has an entry for '%s'", this, mediaType)
                    .isTrue();
            if (mediaType.endsWith("json")) {
                validate("the body", content.path("schema"), body);
            } else if (mediaType.equals("text/event-stream")) {
                checkEvents(content.path("x-events"), body);
            }
        }

        private void checkEvents(JsonNode schemas, String stream) {
            String event = "message";
            for (String line : stream.lines().toList()) {
                if (line.isEmpty()) {
                    event = "message";
                } else if (line.startsWith("event: ")) {
                    event = line.substring("event: ".length());
                } else if (line.startsWith("data: ")) {
                    validate("the event " + event, schemas.path(event), line.substring("data: ".length()));
                }
            }
        }

        private void validate(String part, JsonNode schema, String json) {
            assertThat(schema.isObject())
                    .as("%s has a schema for %s", this, part)
                    .isTrue();
            assertThat(VALIDATOR.getSchema(schema).validate(json, InputFormat.JSON))
                    .as("%s of %s", part, this)
                    .isEmpty();
        }

        @Override
        public String toString() {
            return method + " " + path;
        }
    }

    /** Leaves the general headers out. */
    private static <T> Map<String, T> byLowerCase(Iterable<Map.Entry<String, T>> headers) {
        Map<String, T> named = new HashMap<>();
        headers.forEach(header -> named.put(header.getKey().toLowerCase(Locale.ROOT), header.getValue()));
        named.keySet().removeAll(GENERAL_HEADERS);
        return named;
    }
}
