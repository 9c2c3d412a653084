package io.reactorraft.integration;

import static io.reactorraft.integration.ServerCluster.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.integration.ServerCluster.Answer;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Asks one member about keys over HTTP, and asks again after a passing failure. JSON is written with single quotes. */
record KeyClient(MemberProcesses members, String member) {

    /** A request that changes keys. Every copy has the same idempotency key. */
    record Write(String method, String path, String body, UUID idempotencyKey) {
        static Write put(String keyAndQuery, String value) {
            return new Write("PUT", "/v1/kv/" + keyAndQuery, value, UUID.randomUUID());
        }

        static Write delete(String keyAndQuery) {
            return new Write("DELETE", "/v1/kv/" + keyAndQuery, "", UUID.randomUUID());
        }

        static Write transaction(String conditions, String changes) {
            String json = "{'if':[" + conditions + "],'then':[" + changes + "]}";
            return new Write("POST", "/v1/transactions", json.replace('\'', '"'), UUID.randomUUID());
        }

        /** A transaction of 1,000 puts under the prefix, each with these fields. */
        static Write thousand(String prefix, String fields) {
            return transaction(
                    "",
                    ServerCluster.keys(prefix, 1_000).stream()
                            .map(key -> "{'put':'" + key + "'," + fields + "}")
                            .collect(Collectors.joining(",")));
        }
    }

    /** A change, as a watch has told it. */
    record Event(long id, JsonNode data) {}

    Answer send(Write write) {
        return ask(
                write.method,
                write.path,
                write.body,
                "Content-Type",
                "application/json",
                "Idempotency-Key",
                write.idempotencyKey.toString());
    }

    /** The answer to a write that must succeed. */
    JsonNode apply(Write write) {
        Answer answer = send(write);
        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
        return answer.json();
    }

    Answer read(String keyAndQuery) {
        return ask("GET", "/v1/kv/" + keyAndQuery, "");
    }

    /** The first hundred keys. */
    List<String> keys() {
        return members.get(member, "/v1/kv").path("entries").findValuesAsString("key");
    }

    long revision() {
        return members.get(member, "/v1/kv?limit=1").path("revision").asLong();
    }

    Answer ask(String method, String path, String body, String... headers) {
        return ServerCluster.answer(
                FinalAnswer.await(members, () -> members.send(member, method, path, body, headers)));
    }

    /** Resumes a watch as a browser does, and closes the connection after the first change. */
    Event nextEvent(String prefix, long lastEventId) {
        HttpRequest request = HttpRequest.newBuilder(members.uri(member, "/v1/watch?prefix=" + prefix))
                .header("Last-Event-ID", Long.toString(lastEventId))
                .build();
        return members.http()
                .sendAsync(request, BodyHandlers.ofLines())
                .thenApplyAsync(KeyClient::firstEvent)
                .orTimeout(SOON.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    private static Event firstEvent(HttpResponse<Stream<String>> response) {
        try (Stream<String> body = response.body()) {
            long id = 0;
            for (Iterator<String> lines = body.iterator(); lines.hasNext(); ) {
                String line = lines.next();
                if (line.startsWith("id: ")) {
                    id = Long.parseLong(line.substring("id: ".length()));
                } else if (line.startsWith("data: ")) {
                    return new Event(id, new ObjectMapper().readTree(line.substring("data: ".length())));
                }
            }
            throw new AssertionError("the watch ended without an event: " + response);
        }
    }
}
