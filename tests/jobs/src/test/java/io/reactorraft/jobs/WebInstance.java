package io.reactorraft.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Pauses;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** One instance of a web application, as its customers and its operator see it over HTTP. */
interface WebInstance {
    HttpClient HTTP = newClient();
    JsonMapper JSON = new JsonMapper();

    /** The status is 0 if no answer came. */
    record Answer(int status, String body) {}

    /** The process in which the instance runs. */
    Instance instance();

    int port();

    /** The headers are names and values in turn. */
    default CompletableFuture<Answer> post(String path, String json, String... headers) {
        HttpRequest.Builder request = request(path).header("Content-Type", "application/json");
        return send((headers.length == 0 ? request : request.headers(headers)).POST(BodyPublishers.ofString(json)));
    }

    default Answer get(String path) {
        assertThat(instance().process().isAlive())
                .as("the process of %s runs", instance().log())
                .isTrue();
        return send(request(path)).join();
    }

    /** Asks until the request succeeds. */
    default String read(String path) {
        AtomicReference<Answer> answer = new AtomicReference<>(new Answer(0, ""));
        Instance.await(path + " of " + instance().log(), () -> {
            answer.set(get(path));
            return Objects.requireNonNull(answer.get()).status() == 200;
        });
        return Objects.requireNonNull(answer.get()).body();
    }

    default JsonNode status() {
        return JSON.readTree(read("/actuator/raft"));
    }

    default String id() {
        return status().required("id").asString();
    }

    default List<String> alarms() {
        return status().required("alarms").findValuesAsString("kind");
    }

    default int readiness() {
        return get("/actuator/health/readiness").status();
    }

    default void awaitReady() {
        long began = System.nanoTime();
        Instance.await("the readiness of " + instance().log(), () -> {
            Pauses.betweenPolls(began);
            return readiness() == 200;
        });
    }

    default void lead() {
        String id = id();
        Instance.await(
                "the leadership of " + instance().log(),
                () -> post("/actuator/raft/leader/" + id, "{}").join().status() == 200);
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port() + path))
                .timeout(Duration.ofMinutes(2));
    }

    /** No request follows one to the actuator on its connection, because such a request once got no answer on Spring Boot 3.5. */
    private static CompletableFuture<Answer> send(HttpRequest.Builder builder) {
        HttpRequest request = builder.build();
        if (!request.uri().getPath().startsWith("/actuator/")) {
            return send(HTTP, request);
        }
        HttpClient once = newClient();
        return send(once, request).whenComplete((_, _) -> once.shutdown());
    }

    private static HttpClient newClient() {
        return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    }

    private static CompletableFuture<Answer> send(HttpClient client, HttpRequest request) {
        return client.sendAsync(request, BodyHandlers.ofString())
                .thenApply(response -> new Answer(response.statusCode(), response.body()))
                .exceptionally(failure -> new Answer(0, failure.toString()));
    }
}
