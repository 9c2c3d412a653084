package io.reactorraft.benchmarks;

import static io.reactorraft.benchmarks.Features.await;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.http.HttpMethod;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** The features through HTTP. Requests share one connection, and the watch has another. */
record HttpInterface(ServerClient client, String url) {

    void measure(Features features) {
        features.putAndGet(Features.SMALL_BYTES, this::put, this::get);
        features.lists(this::list);
        features.transactions(this::commit, this::get);
        // The session outlasts the longest cell, so it needs no heartbeats.
        long session = send(HttpMethod.POST, "/v1/sessions?client=benchmark&time=5m", "")
                .path("session")
                .asLong();
        AtomicLong requests = new AtomicLong();
        features.locks(() -> lock("/v1/locks/http?session=" + session + "&request=" + requests.incrementAndGet()));
        features.watches(
                this::put,
                (key, from) -> client.lines(url + "/v1/watch?prefix=" + key + "&from=" + from)
                        .filter(line -> line.startsWith("data:"))
                        .map(line -> valueOf(Servers.parse(line.substring("data:".length())))));
        features.putAndGet(Features.LARGE_BYTES, this::put, this::get);
    }

    private long put(String key, String value) {
        return Servers.parse(await(client.put(url, key, value.getBytes(UTF_8))))
                .path("revision")
                .asLong();
    }

    private String get(String key) {
        return await(client.get(url + "/v1/kv/" + key));
    }

    /** The pages are as large as those of the Java client. */
    private Map<String, String> list(String prefix) {
        Map<String, String> found = new HashMap<>();
        String next = "";
        JsonNode page;
        do {
            page = Servers.parse(await(client.get(url + "/v1/kv?limit=1000&prefix=" + prefix + next)));
            JsonNode entries = page.path("entries");
            entries.forEach(entry -> found.put(entry.path("key").asString(), valueOf(entry)));
            String last = entries.path(entries.size() - 1).path("key").asString();
            next = "&after=" + last + "&revision=" + page.path("revision").asLong();
        } while (page.path("more").asBoolean());
        return found;
    }

    private void commit(Map<String, String> puts) {
        ArrayNode changes = JsonNodeFactory.instance.arrayNode();
        puts.forEach((key, value) -> changes.addObject().put("put", key).put("text", value));
        send(HttpMethod.POST, "/v1/transactions", "{\"then\":" + changes + "}");
    }

    private long lock(String request) {
        long fence = send(HttpMethod.PUT, request, "").path("fence").asLong();
        await(client.delete(url + request));
        return fence;
    }

    private JsonNode send(HttpMethod method, String path, String json) {
        return Servers.parse(await(client.send(method, url + path, json)));
    }

    static String valueOf(JsonNode entry) {
        return new String(Base64.getDecoder().decode(entry.path("value").asString()), UTF_8);
    }
}
