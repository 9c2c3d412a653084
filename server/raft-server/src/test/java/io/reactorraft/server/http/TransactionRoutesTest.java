package io.reactorraft.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class TransactionRoutesTest {
    private final HttpFixture server = new HttpFixture().running();

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void aTransactionIsMadeWholeOrItsFailedConditionIsNamed() {
        String document =
                "{'if':[{'key':'x','exists':false},{'key':'a','revision':0}],'then':[{'put':'a','text':'ä'},{'put':'b','value':'Mg=='}]}";

        assertThat(post(document).json().path("revision").asLong()).isEqualTo(2);
        JsonNode problem = post(document).isProblem(412, "precondition", "no");

        assertThat(problem.path("condition").asInt()).isEqualTo(1);
        assertThat(problem.path("detail").asString()).isEqualTo("the last change of the key 'a' is revision 1");
        assertThat(server.get("/v1/kv/a").body()
                        + server.get("/v1/kv/b?revision=1").body())
                .isEqualTo("ä2");
    }

    @Test
    void aValueThatMayBePlainTextIsRefusedWithTheRightFields() {
        for (String value : List.of("5432", "true", "anon", "hello", "/w==", "250m", "UTF8", "SHA1", "en01")) {
            assertThat(post("{'then':[{'put':'a','value':'" + value + "'}]}")
                            .isProblem(400, "invalid", "no")
                            .path("detail")
                            .asString())
                    .contains("plain text belongs in the field text")
                    .doesNotContain(value);
        }
        assertThat(server.store.revision()).isZero();

        post("{'then':[{'put':'a','text':'5432'},{'put':'b','base64':'5432'},{'put':'c','value':'ZGI='}]}");
        assertThat(server.get("/v1/kv").json().findValuesAsString("value")).containsExactly("NTQzMg==", "5432", "ZGI=");
    }

    @Test
    void aMistakeIsRefusedWithItsField() {
        Map.ofEntries(
                        Map.entry("[]", "body"),
                        Map.entry("{}", "then"),
                        Map.entry("{'then':[{'deletePrefix':''}]}", "then[0].deletePrefix"),
                        Map.entry("{'then':[{'deletePrefix':'a'},{'deletePrefix':'ab'}]}", "then"),
                        Map.entry("{'then':[{'deletePrefix':'ab'},{'deletePrefix':'a'}]}", "then"),
                        Map.entry("{'then':[],'else':[]}", "else"),
                        Map.entry("{'if':{},'then':[]}", "if"),
                        Map.entry("{'if':[{'key':'a'}],'then':[]}", "if[0]"),
                        Map.entry("{'if':[{'lock':'a'}],'then':[]}", "if[0].fence"),
                        Map.entry("{'then':[7]}", "then[0]"),
                        Map.entry("{'then':[{'put':'a'}]}", "then[0]"),
                        Map.entry("{'then':[{'put':'a','text':''},{'delete':'/b'}]}", "then[1].delete"),
                        Map.entry("{'then':[{'put':'a','value':'100'}]}", "then[0].value"),
                        Map.entry("{'then':[{'put':'a','text':'','ttl':'366d'}]}", "then[0].ttl"),
                        Map.entry("{'then':[{'put':'a','text':'','ttl':'1s','session':1}]}", "then[0].ttl"),
                        Map.entry("{'then':[{'delete':'a','ttl':'1s'}]}", "then[0].ttl"),
                        Map.entry(
                                "{'then':[{'put':'a','text':'','session':1},{'put':'b','text':'','session':2}]}",
                                "then"),
                        Map.entry("{'then':[{'put':'ab','text':''},{'deletePrefix':'a'}]}", "then"))
                .forEach((document, field) -> assertThat(post(document)
                                .isProblem(400, "invalid", "no")
                                .path("field")
                                .asString())
                        .as(document)
                        .isEqualTo(field));

        assertThat(server.store.revision()).isZero();
    }

    @Test
    void aTransactionBeyondALimitIsRefusedWithTheLimit() {
        Map.of(puts(1_001, 0), "1000 changes", puts(2, 700_000), "1310720 bytes", puts(1, 1_048_577), "1048576 bytes")
                .forEach((document, limit) -> assertThat(post(document)
                                .isProblem(413, "too-large", "no")
                                .path("detail")
                                .asString())
                        .contains(limit));
        assertThat(server.store.revision()).isZero();

        assertThat(post(puts(1_000, 1_300)).status()).isEqualTo(200);
        server.put("/v1/kv/k", "one more");
        post("{'then':[{'deletePrefix':'k'}]}").isProblem(413, "too-large", "no");
        assertThat(server.store.revision()).isEqualTo(1_001);
    }

    @Test
    void readsShowTheDeadlineUntilAPlainPut() {
        server.put("/v1/kv/a?ttl=2d", "1");
        server.put("/v1/kv/a?ttl=keep", "2", "If-Match", "\"1\"");
        server.put("/v1/kv/a?ttl=1s", "3", "If-Match", "\"1\"").isProblem(412, "precondition", "no");

        assertThat(List.of(
                        server.get("/v1/kv/a").header("Key-Expires-At"),
                        server.get("/v1/kv").json().at("/entries/0/expiresAt").asString(),
                        server.get("/v1/kv?fold=true")
                                .json()
                                .at("/entries/0/expiresAt")
                                .asString()))
                .containsOnly("2026-01-03T00:00:00Z");
        server.put("/v1/kv/a", "4");
        assertThat(server.get("/v1/kv/a").header("Key-Expires-At")).isEmpty();
    }

    @Test
    void aKeyEndsWithItsSession() {
        String session = server.send("POST", "/v1/sessions?time=10m", "")
                .json()
                .path("session")
                .asString();
        server.put("/v1/kv/a?session=" + session, "1");
        assertThat(server.get("/v1/kv/a").header("Key-Session")).isEqualTo(session);

        server.delete("/v1/sessions/" + session);

        server.put("/v1/kv/a?session=" + session, "2").isProblem(410, "session-ended", "no");
        JsonNode ended = server.put("/v1/kv/a?ttl=keep", "3").isProblem(412, "precondition", "no");
        assertThat(ended.has("field")).isFalse();
        assertThat(server.get("/v1/kv/a").status()).isEqualTo(404);
    }

    @Test
    void aCompactionForgetsNoMoreThanWasAskedFor() {
        server.put("/v1/kv/a", "1");
        server.delete("/v1/kv/a");

        server.send("POST", "/v1/compact?revision=3", "").isProblem(410, "revision-ahead", "no");
        server.send("POST", "/v1/compact", "{\"revision\":1}", "Content-Type", "application/json")
                .isProblem(400, "invalid", "no");
        server.send("POST", "/v1/compact", "", "Origin", "http://other.example").isProblem(403, "forbidden", "no");
        assertThat(server.send("POST", "/v1/compact?revision=1", "")
                        .json()
                        .path("compactedRevision")
                        .asLong())
                .isEqualTo(1);
        server.send("POST", "/v1/compact", "");

        server.get("/v1/kv/a?revision=1").isProblem(410, "compacted", "no");
    }

    private static String puts(int count, int bytes) {
        return IntStream.range(0, count)
                .mapToObj(i -> "{'put':'k" + i + "','text':'" + "x".repeat(bytes) + "'}")
                .collect(Collectors.joining(",", "{'then':[", "]}"));
    }

    private HttpFixture.Response post(String document) {
        return server.send("POST", "/v1/transactions", document.replace('\'', '"'), "Content-Type", "application/json");
    }
}
