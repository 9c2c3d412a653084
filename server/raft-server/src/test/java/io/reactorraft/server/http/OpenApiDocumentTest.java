package io.reactorraft.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.Consistency;
import io.reactorraft.RaftStatus.CatchUp;
import io.reactorraft.Role;
import io.reactorraft.server.api.Json;
import io.reactorraft.server.api.ProblemType;
import io.reactorraft.server.http.OpenApiContract.Operation;
import io.reactorraft.server.text.EnumNames;
import io.swagger.v3.parser.OpenAPIV3Parser;
import io.swagger.v3.parser.core.models.ParseOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The served document is valid, and has the routes, parameters and problems of the code. Each check fails on a wrong document. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OpenApiDocumentTest {

    private final HttpFixture http = new HttpFixture().running();
    private final JsonNode document = http.get("/v1/openapi.json").json();

    @AfterAll
    void close() {
        http.close();
    }

    @Test
    @Tag("slow")
    void aStockParserFindsNoFault() {
        assertThat(faults(document)).isEmpty();
        assertThat(faults(without("/info", "title"))).singleElement().asString().contains("title");
    }

    private static List<String> faults(JsonNode document) {
        ParseOptions options = new ParseOptions();
        options.setResolve(false); // it must fetch nothing
        return new OpenAPIV3Parser()
                .readContents(document.toString(), List.of(), options)
                .getMessages();
    }

    @Test
    void aMemberServesTheDocumentWhileItStarts() {
        try (HttpFixture starting = new HttpFixture()) {
            assertThat(starting.get("/v1/openapi.json").json()).isEqualTo(document);
        }
    }

    @Test
    void everyRouteHasAnEntryAndEveryEntryHasARoute() {
        checkRoutes(document);
    }

    @Test
    void aMissingOrSurplusEntryIsNoticed() {
        JsonNode surplus = document.deepCopy();
        surplus.withObject("/paths/~1v1~1status/delete");

        assertThatThrownBy(() -> checkRoutes(surplus)).hasMessageContaining("[\"DELETE /v1/status\"]");
        assertThatThrownBy(() -> checkRoutes(without("/paths", "/v1/backup")))
                .hasMessageContaining("[\"GET /v1/backup\"]");
        assertThatThrownBy(() -> checkRoutes(without("/paths/~1v1~1settings", "put")))
                .hasMessageContaining("[\"PUT /v1/settings\"]");
    }

    /** A route's path ends before its variable. {@link OpenApiAnswersTest} shows that the rest of each path is right. */
    private void checkRoutes(JsonNode checked) {
        List<String> routed = http.api.routes().stream()
                .flatMap(route -> route.handlers().keySet().stream().map(method -> method + " " + route.path()))
                .toList();
        assertThat(new OpenApiContract(checked)
                        .operations().stream().map(it -> it.toString().replaceFirst("\\{.*", "")))
                .hasSameElementsAs(routed);
    }

    /** A refusal names the first parameter that the route does not know. */
    @Test
    void everyRouteKnowsTheParametersOfItsEntry() {
        assertThat(new OpenApiContract(document).operations())
                .filteredOn(operation -> operation.path().startsWith("/v1/"))
                .isNotEmpty()
                .allSatisfy(operation -> {
                    StringBuilder uri = new StringBuilder(operation.pathWith("1")).append('?');
                    operation
                            .parametersIn("query")
                            .keySet()
                            .forEach(name -> uri.append(name).append("=1&"));
                    JsonNode refusal =
                            http.send(operation.method(), uri + "unknown=1", "").isProblem(400, "invalid", "no");
                    assertThat(refusal.path("field").asString()).isEqualTo("unknown");
                });
    }

    @Test
    void everyProblemIsListedWithItsStatus() {
        List<String> known = Stream.of(ProblemType.values())
                .filter(type -> type != ProblemType.METHOD_NOT_ALLOWED) // it belongs to no operation
                .map(type -> type.uri().replaceFirst(".*:", "") + " " + type.status())
                .toList();
        assertThat(Pattern.compile("- `([a-z-]+)` \\((\\d{3})\\)")
                        .matcher(document.at("/components/responses").toString())
                        .results()
                        .map(item -> item.group(1) + " " + item.group(2)))
                .containsExactlyInAnyOrderElementsOf(known);
    }

    /** A generated client throws at a new field, unless the schema says in so many words that there may be more. */
    @Test
    void everyObjectOfAnAnswerMayGainFields() {
        assertThat(closedObjects(document)).isEmpty();
        assertThat(closedObjects(without("/components/schemas/MemberStatus", "additionalProperties")))
                .containsExactly(document.at("/components/schemas/MemberStatus/description")
                        .asString());
    }

    private static List<String> closedObjects(JsonNode checked) {
        return checked.path("paths").findValues("responses").stream()
                .flatMap(responses -> reachable(checked, responses))
                .filter(node -> node.has("properties")
                        && !node.path("additionalProperties").asBoolean())
                .map(node -> node.path("description").asString(node.toString()))
                .toList();
    }

    private static Stream<JsonNode> reachable(JsonNode checked, JsonNode node) {
        return node.has("$ref")
                ? reachable(
                        checked, checked.requiredAt(node.path("$ref").asString().substring(1)))
                : Stream.concat(Stream.of(node), node.valueStream().flatMap(child -> reachable(checked, child)));
    }

    @Test
    void theEnumerationsAreThoseOfTheCode() {
        checkEnumeration("/schemas/Role", Role.values());
        checkEnumeration("/schemas/AccessRole", io.reactorraft.server.access.Role.values());
        checkEnumeration("/schemas/CatchUp/properties/phase", CatchUp.Phase.values());
        checkEnumeration("/parameters/Consistency/schema", Consistency.values());
    }

    private void checkEnumeration(String schema, Enum<?>[] values) {
        assertThat(document.at("/components" + schema + "/enum").valueStream().map(JsonNode::asString))
                .containsExactlyInAnyOrderElementsOf(
                        Stream.of(values).map(EnumNames::of).toList());
    }

    /** Each row removes or replaces one field of the document, and names the word that the failure must have. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /v1/status     | /components/schemas/Status/properties       | revision       |                    | revision
            /v1/status     | /components/schemas/MemberStatus/properties | voter          |                    | voter
            /v1/status     | /components/schemas/MemberStatus/properties | http           | {"type":"string"}  | /members/1/http
            /v1/status     | /components/schemas/Status/properties       | term           | {"type":"string"}  | /term
            /v1/status     | /components/schemas/Status                  | required       | ["uptime"]         | uptime
            /v1/status     | /paths/~1v1~1status/get/responses           | 200            |                    | application/json
            /v1/kv/a       | /components/schemas/Problem/properties      | applied        |                    | applied
            /v1/kv/a       | /components/responses/NotFound/headers      | Store-Revision |                    | store-revision
            /v1/kv/a       | /paths/~1v1~1kv~1{key}/get/responses        | 404            |                    | not-found
            /v1/kv?limit=5 | /components/parameters/Limit/schema         | maximum        | 4                  | limit
            /v1/kv?limit=5 | /components/parameters/Limit                | name           | "size"             | limit
            /v1/kv         | /components/parameters/Limit                | required       | true               | lacks limit
            """)
    void anExchangeThatDiffersFromTheDocumentIsNoticed(
            String uri, String object, String field, @Nullable String value, String complaint) throws IOException {
        JsonNode wrong = without(object, field);
        if (value != null) {
            wrong.withObject(object).set(field, Json.parse(value.getBytes(StandardCharsets.UTF_8)));
        }

        checkExchange(document, uri);
        assertThatThrownBy(() -> checkExchange(wrong, uri))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining(complaint);
    }

    private void checkExchange(JsonNode checked, String uri) {
        Operation operation = new OpenApiContract(checked).operation("GET", uri);
        operation.checkRequest(uri, Map.of(), "");
        operation.checkAnswer(http.get(uri));
    }

    private JsonNode without(String object, String field) {
        JsonNode copy = document.deepCopy();
        ((ObjectNode) copy.requiredAt(object)).remove(field);
        return copy;
    }
}
