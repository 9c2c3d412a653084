package io.reactorraft.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.internal.serving.ClientSessions;
import io.reactorraft.server.http.HttpFixture.Response;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import tools.jackson.databind.JsonNode;

class LockRoutesTest {

    private final HttpFixture http = new HttpFixture().running();

    @AfterEach
    void close() {
        http.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/locks/", "/v1/leaderships/"})
    void aWaiterGetsTheLockWithAHigherFenceOnceItIsReleased(String names) {
        long one = open("one");
        long other = open("other");
        long fence = fence(http.put(path(names, one, 1), ""));
        Mono<Response> next =
                http.exchange("PUT", path(names, other, 7) + "&wait=1m", "").cache();
        Disposable asked = next.subscribe();
        JsonNode seen = awaitQueue(names, 1);
        assertThat(seen.path("fence").asLong()).isEqualTo(fence);
        assertThat(seen.path("client").asString()).isEqualTo("one");
        assertThat(seen.path("session").asLong()).isEqualTo(one);
        assertThat(seen.path("waiting").toString())
                .isEqualTo("[{\"client\":\"other\",\"session\":" + other + ",\"request\":7}]");

        assertThat(http.delete(path(names, one, 1)).body()).isEqualTo("{\"session\":" + one + ",\"request\":1}");
        assertThat(fence(next.blockOptional(HttpFixture.SOON).orElseThrow())).isGreaterThan(fence);
        asked.dispose();
        http.delete(path(names, other, 7));
        http.get(names + "stock").isProblem(404, "not-found", "no");
    }

    @Test
    void aRequestThatIsMadeAgainHoldsOnce() {
        long one = open("one");
        long fence = fence(http.put(path("/v1/locks/", one, 1), ""));
        assertThat(fence(http.put(path("/v1/locks/", one, 1) + "&wait=1s", ""))).isEqualTo(fence);
        http.delete(path("/v1/locks/", one, 1));
        http.get("/v1/locks/stock").isProblem(404, "not-found", "no");
    }

    @Test
    void aReleaseThatComesFirstCountsAllTheSame() {
        long one = open("one");
        http.delete(path("/v1/locks/", one, 1));
        JsonNode refused = http.put(path("/v1/locks/", one, 1) + "&wait=1m", "").isProblem(409, "request-over", "no");
        assertThat(refused.path("field").asString()).isEqualTo("request");
        http.get("/v1/locks/stock").isProblem(404, "not-found", "no");
    }

    @Test
    void aReleaseEndsAWaitElsewhere() {
        http.put(path("/v1/locks/", open("one"), 1), "");
        long other = open("other");
        Mono<Response> waits = http.exchange("PUT", path("/v1/locks/", other, 1) + "&wait=1m", "")
                .cache();
        Disposable asked = waits.subscribe();
        awaitQueue("/v1/locks/", 1);
        http.delete(path("/v1/locks/", other, 1));
        waits.blockOptional(HttpFixture.SOON).orElseThrow().isProblem(409, "request-over", "no");
        asked.dispose();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "&wait=0s", "&wait=50ms"})
    void aWaiterThatGaveUpLeavesTheQueue(String patience) {
        long one = open("one");
        http.put(path("/v1/locks/", one, 1), "");
        http.put(path("/v1/locks/", open("other"), 1) + patience, "").isProblem(409, "locked", "no");
        http.delete(path("/v1/locks/", one, 1));
        http.get("/v1/locks/stock").isProblem(404, "not-found", "no");
    }

    @Test
    void aClientThatLostItsConnectionKeepsItsPlace() {
        long one = open("one");
        long other = open("other");
        http.put(path("/v1/locks/", one, 1), "");
        Disposable lost = http.exchange("PUT", path("/v1/locks/", other, 1) + "&wait=1m", "")
                .subscribe();
        awaitQueue("/v1/locks/", 1);
        lost.dispose();
        Mono.fromSupplier(http.api::inFlight)
                .filter(requests -> requests == 0)
                .repeatWhenEmpty(looks -> looks.delayElements(Duration.ofMillis(1)))
                .block(HttpFixture.SOON);
        http.put(path("/v1/locks/", open("third"), 1), "").isProblem(409, "locked", "no");
        http.delete(path("/v1/locks/", one, 1));

        long fence = http.get("/v1/locks/stock").json().path("fence").asLong();
        assertThat(fence(http.put(path("/v1/locks/", other, 1), ""))).isEqualTo(fence);
    }

    @Test
    void aRefusalTakesTheRequestOutOfTheQueue() {
        long one = open("one");
        long other = open("other");
        http.put(path("/v1/locks/", one, 1), "");
        Mono<Response> waits = http.exchange("PUT", path("/v1/locks/", other, 1) + "&wait=1m", "")
                .cache();
        Disposable asked = waits.subscribe();
        awaitQueue("/v1/locks/", 1);
        http.put(path("/v1/locks/", other, 1), "").isProblem(409, "locked", "no");
        waits.blockOptional(HttpFixture.SOON).orElseThrow().isProblem(409, "request-over", "no");
        awaitQueue("/v1/locks/", 0);
        http.delete(path("/v1/locks/", one, 1));
        http.get("/v1/locks/stock").isProblem(404, "not-found", "no");
        asked.dispose();
    }

    @Test
    void theEndOfASessionGivesAllBackAndTellsWhoStillWaits() {
        long one = open("one");
        long other = open("other");
        http.put(path("/v1/locks/", one, 1), "");
        Mono<Response> waits = http.exchange("PUT", path("/v1/locks/", other, 1) + "&wait=1m", "")
                .cache();
        Disposable asked = waits.subscribe();
        awaitQueue("/v1/locks/", 1);
        assertThat(http.put("/v1/sessions/" + other, "").body()).isEqualTo("{\"session\":" + other + "}");
        http.delete("/v1/sessions/" + other);
        waits.blockOptional(HttpFixture.SOON).orElseThrow().isProblem(410, "session-ended", "no");
        asked.dispose();
        assertThat(http.delete("/v1/sessions/" + one).status()).isEqualTo(200);
        assertThat(http.delete("/v1/sessions/" + one).status()).as("once more").isEqualTo(200);
        http.get("/v1/locks/stock").isProblem(404, "not-found", "no");
        http.put("/v1/sessions/" + one, "").isProblem(410, "session-ended", "no");
        http.put(path("/v1/locks/", one, 2), "").isProblem(410, "session-ended", "no");
    }

    @Test
    void aWaiterIsToldThatTheNodeStops() {
        http.put(path("/v1/locks/", open("one"), 1), "");
        Mono<Response> waits = http.exchange("PUT", path("/v1/locks/", open("other"), 1) + "&wait=1m", "")
                .cache();
        Disposable asked = waits.subscribe();
        awaitQueue("/v1/locks/", 1);
        http.node.stop().block(HttpFixture.SOON);
        waits.blockOptional(HttpFixture.SOON).orElseThrow().isProblem(503, "not-ready", "no");
        asked.dispose();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "PUT /v1/locks/a?request=1 session",
                "PUT /v1/locks/a?session=1 request",
                "PUT /v1/locks/a?session=1&request=0 request",
                "PUT /v1/locks/a?session=1&request=1&wait=soon wait",
                "PUT /v1/locks/a?session=1&request=1&wait=61m wait",
                "PUT /v1/locks/a?session=1&request=1&patience=1s patience",
                "PUT /v1/locks/?session=1&request=1 name",
                "PUT /v1/locks/%FF?session=1&request=1 name",
                "PUT /v1/locks/./a?session=1&request=1 name",
                "PUT /v1/locks/a/%2E%2E/b?session=1&request=1 name",
                "PUT /v1/locks/a//b?session=1&request=1 name",
                "PUT /v1/locks/%2Fa?session=1&request=1 name",
                "PUT /v1/leaderships/a/?session=1&request=1 name",
                "DELETE /v1/locks/a?session=x&request=1 session",
                "PUT /v1/sessions/x session",
                "POST /v1/sessions?time=4999ms time",
                "POST /v1/sessions?time=11m time",
                "POST /v1/sessions?client= client",
            })
    void aWrongRequestIsToldWhatIsWrong(String request) {
        String[] parts = request.split(" ", -1);
        JsonNode problem = http.send(parts[0], parts[1], "").isProblem(400, "invalid", "no");
        assertThat(problem.path("field").asString()).isEqualTo(parts[2]);
    }

    @Test
    void theAnswerTellsTheTimeOfASessionAndScriptsStillFindOneNumberInIt() {
        Response plain = http.send("POST", "/v1/sessions", "");
        assertThat(plain.header("session-time")).isEqualTo("15s");
        assertThat(plain.body()).matches("\\{\"session\":\\d+}");

        Response json = http.send("POST", "/v1/sessions?time=1m", "", "Accept", "application/json");
        assertThat(json.json().path("time").asString()).isEqualTo("60s");
    }

    @Test
    void aSessionIsOpenedAsItsBodySays() {
        Response opened = openWith("", "{\"client\":\"report\",\"time\":\"2m\"}");

        assertThat(opened.json().path("time").asString()).isEqualTo("120s");
        http.put(path("/v1/locks/", opened.json().path("session").asLong(), 1), "");
        assertThat(http.get("/v1/locks/stock").json().path("client").asString()).isEqualTo("report");
    }

    @Test
    void noBodyIsDroppedInSilence() {
        assertInvalid(openWith("", "{\"ttl\":\"2m\"}"), "ttl");
        assertInvalid(openWith("", "{\"time\":120}"), "time");
        assertInvalid(openWith("", "{\"time\":\"1s\"}"), "time");
        assertInvalid(openWith("?time=1m", "{\"time\":\"2m\"}"), "time");
        assertInvalid(openWith("", "[\"2m\"]"), "body");
        http.send("POST", "/v1/sessions", "time=2m").isProblem(415, "media-type", "no");
        long one = open("one");
        assertInvalid(http.put("/v1/sessions/" + one, "{\"time\":\"2m\"}"), "body");
        assertInvalid(http.put(path("/v1/locks/", one, 1), "wait=1m"), "body");

        assertThat(http.put("/v1/sessions/" + one, "{ }").status()).isEqualTo(200);
        assertThat(openWith("?time=1m", "null").header("session-time")).isEqualTo("60s");
        http.get("/v1/locks/stock").isProblem(404, "not-found", "no");
    }

    @Test
    void aNumberIsRefusedForAnotherNameAndKeepsItsLock() {
        long one = open("one");
        long fence = fence(http.put(path("/v1/locks/", one, 1), ""));

        String misspelt = "/v1/locks/stok?session=" + one + "&request=1";
        for (Response refused :
                List.of(http.delete(misspelt), http.put(misspelt, ""), http.delete(path("/v1/leaderships/", one, 1)))) {
            assertThat(refused.isProblem(409, "refused", "no").path("detail").asString())
                    .contains("is for the lock 'stock'");
        }
        assertThat(fence(http.put(path("/v1/locks/", one, 1), ""))).isEqualTo(fence);
    }

    @Test
    void aUsedNumberIsNotToldThatSomebodyHasAFreeLock() {
        long one = open("one");
        http.delete(path("/v1/locks/", one, 1));
        http.put(path("/v1/locks/", one, 1), "").isProblem(409, "request-over", "no");
    }

    @Test
    void aLockThatOldDataHoldsUnderAnInvalidNameIsReleased() {
        long one = open("one");
        http.node
                .clientSessions()
                .take(new ClientSessions.Request(ClientSessions.Kind.LOCK, "/stock", one, 1), Duration.ZERO)
                .block(HttpFixture.SOON);

        assertThat(http.get("/v1/locks/%2Fstock").status()).isEqualTo(200);
        assertThat(http.delete(path("/v1/locks/%2F", one, 1)).status()).isEqualTo(200);
        http.get("/v1/locks/%2Fstock").isProblem(404, "not-found", "no");
    }

    @Test
    void aMemberWithoutRoomForConnectionsStillLetsAHolderKeepAndReleaseItsLock() throws IOException {
        try (HttpFixture full = new HttpFixture(1).running();
                Socket first = new Socket(
                        InetAddress.getLoopbackAddress(), full.api.address().port())) {
            first.getOutputStream().write("GET /livez HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(UTF_8));
            assertThat(first.getInputStream().read())
                    .as("it has the only place")
                    .isEqualTo('H');
            long one = Objects.requireNonNull(full.node
                            .clientSessions()
                            .open("one", Duration.ofMinutes(10))
                            .block(HttpFixture.SOON))
                    .number();

            full.put(path("/v1/locks/", one, 1), "").isProblem(503, "overloaded", "no");
            assertThat(full.put("/v1/sessions/" + one, "").status()).isEqualTo(200);
            assertThat(full.delete(path("/v1/locks/", one, 1)).status()).isEqualTo(200);
            assertThat(full.delete("/v1/sessions/" + one).status()).isEqualTo(200);
        }
    }

    private Response openWith(String query, String json) {
        return http.send("POST", "/v1/sessions" + query, json, "Content-Type", "application/json");
    }

    private static void assertInvalid(Response response, String field) {
        assertThat(response.isProblem(400, "invalid", "no").path("field").asString())
                .isEqualTo(field);
    }

    /** Waits until so many wait for the name, and answers who has it. */
    private JsonNode awaitQueue(String names, int length) {
        return Mono.defer(() -> http.exchange("GET", names + "stock", ""))
                .map(Response::json)
                .filter(holder -> holder.path("waitingCount").asInt() == length)
                .repeatWhenEmpty(looks -> looks.delayElements(Duration.ofMillis(1)))
                .blockOptional(HttpFixture.SOON)
                .orElseThrow();
    }

    private long open(String client) {
        return http.send("POST", "/v1/sessions?client=" + client, "")
                .json()
                .path("session")
                .asLong();
    }

    private static String path(String names, long session, int request) {
        return names + "stock?session=" + session + "&request=" + request;
    }

    private static long fence(Response response) {
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return response.json().path("fence").asLong();
    }
}
