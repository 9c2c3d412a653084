package io.reactorraft.server.http;

import static io.reactorraft.server.http.HttpFixture.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.store.Commands;
import io.reactorraft.server.api.Problem;
import io.reactorraft.server.http.HttpFixture.Response;
import io.reactorraft.server.store.Watches;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.netty.DisposableServer;
import reactor.netty.http.client.HttpClient;
import reactor.netty.http.server.HttpServer;
import reactor.netty.resources.LoopResources;
import reactor.test.StepVerifier;

class WatchRouteTest {

    @Test
    void tellsWhereItStartsAndThenEveryChangeUnderItsPrefix() {
        try (HttpFixture http = new HttpFixture().running()) {
            http.put("/v1/kv/a/0", "x");
            StepVerifier.create(lines(http, "/v1/watch?prefix=a/"))
                    .expectNext("retry: 1000", "", "id: 1", "")
                    .then(() -> http.put("/v1/kv/b", "x"))
                    .then(() -> http.put("/v1/kv/a/1", "grüße"))
                    .expectNext(
                            "id: 3",
                            "event: put",
                            "data: {\"key\":\"a/1\",\"value\":\"Z3LDvMOfZQ==\",\"revision\":3}",
                            "")
                    .then(() -> http.delete("/v1/kv/a/1"))
                    .expectNext("id: 4", "event: delete", "data: {\"key\":\"a/1\",\"value\":null,\"revision\":4}", "")
                    .thenCancel()
                    .verify(SOON);
        }
    }

    @Test
    void fromIsInclusiveAndTheLastEventIdExclusiveAndStronger() {
        try (HttpFixture http = new HttpFixture().running()) {
            for (int n = 1; n <= 4; n++) {
                http.put("/v1/kv/a", "" + n);
            }
            StepVerifier.create(lines(http, "/v1/watch?from=3").filter(line -> line.startsWith("id")))
                    .expectNext("id: 2", "id: 3", "id: 4")
                    .thenCancel()
                    .verify(SOON);
            StepVerifier.create(lines(http, "/v1/watch?from=1", "Last-Event-ID", "3")
                            .filter(line -> line.startsWith("id")))
                    .expectNext("id: 3", "id: 4")
                    .thenCancel()
                    .verify(SOON);
        }
    }

    @Test
    void aRangeAndTheWatchBehindItMissNothingBetweenThem() {
        try (HttpFixture http = new HttpFixture().running()) {
            http.put("/v1/kv/a", "1");
            long revision = http.get("/v1/kv").json().path("revision").asLong();
            http.put("/v1/kv/a", "2");
            StepVerifier.create(lines(http, "/v1/watch?from=" + (revision + 1)).filter(line -> line.startsWith("id")))
                    .expectNext("id: 1", "id: 2")
                    .thenCancel()
                    .verify(SOON);
        }
    }

    @Test
    void opensAtOnceDuringTheRecoveryAndWaitsForWhatTheClientHasSeenAlready() {
        try (HttpFixture http = new HttpFixture()) {
            http.node.before(Mono.error(new RaftException.NotLeader("nobody leads", null)));
            StepVerifier.create(lines(http, "/v1/watch", "Last-Event-ID", "2"))
                    .expectNext("retry: 1000", "")
                    .then(http::running)
                    .expectNext("id: 2", "")
                    .then(() -> http.node.before(Mono.empty()))
                    .then(() -> http.put("/v1/kv/a", "1"))
                    .then(() -> http.put("/v1/kv/a", "2"))
                    .then(() -> http.put("/v1/kv/a", "3"))
                    .expectNext("id: 3", "event: put")
                    .thenCancel()
                    .verify(SOON);
        }
    }

    @Test
    void opensOnANodeThatIsBehindAndCannotAskALeader() {
        try (HttpFixture http = new HttpFixture().running()) {
            http.node.before(Mono.error(new RaftException.NotLeader("nobody leads", null)));
            StepVerifier.create(lines(http, "/v1/watch?from=2"))
                    .expectNext("retry: 1000", "", "id: 1", "")
                    .then(() -> http.node.before(Mono.empty()))
                    .then(() -> http.put("/v1/kv/a", "1"))
                    .then(() -> http.put("/v1/kv/a", "2"))
                    .expectNext("id: 2")
                    .thenCancel()
                    .verify(SOON);
        }
    }

    @Test
    void endsWhereItTurnsOutThatThereIsNoSuchRevisionSoThatTheClientComesBackAndIsTold() {
        try (HttpFixture http = new HttpFixture()) {
            StepVerifier.create(lines(http, "/v1/watch", "Last-Event-ID", "99"))
                    .expectNext("retry: 1000", "")
                    .then(http::running)
                    .thenConsumeWhile(line -> true)
                    .expectComplete()
                    .verify(SOON);
            http.get("/v1/watch", "Last-Event-ID", "99").isProblem(410, "revision-ahead", "no");
        }
    }

    @Tag("campaign")
    @Test
    void whatIsForgottenIsGone() {
        try (HttpFixture http = new HttpFixture().running()) {
            http.put("/v1/settings", "{\"history\":1000}", "Content-Type", "application/json");
            Flux.range(0, 1_002)
                    .concatMap(n -> http.exchange("PUT", "/v1/kv/a", "" + n))
                    .blockLast(Duration.ofSeconds(60));
            Response gone = http.get("/v1/watch?from=2");
            assertThat(gone.isProblem(410, "compacted", "no").path("field").asString())
                    .isEqualTo("from");
            http.get("/v1/kv/a?revision=1").isProblem(410, "compacted", "no");
            StepVerifier.create(lines(http, "/v1/watch?from=3").filter(line -> line.startsWith("id")))
                    .expectNext("id: 2", "id: 3")
                    .thenCancel()
                    .verify(SOON);
        }
    }

    /** The connection is the limit: what it does not take is not asked of the store, and costs nobody anything. */
    @Test
    @Tag("slow")
    void aClientThatStopsReadingIsCutOffAndToldWhereToResume() {
        try (HttpFixture http = new HttpFixture().running()) {
            String large = "x".repeat(512 << 10);
            StepVerifier.create(lines(http, "/v1/watch"), 4)
                    .expectNext("retry: 1000", "", "id: 0", "")
                    .then(() -> {
                        // More than the backlog and the buffers of the sockets hold together.
                        for (int n = 1; n <= 160; n++) {
                            http.put("/v1/kv/large", large);
                            http.node.propose(Commands.compact(n)).block(SOON);
                        }
                    })
                    .thenRequest(Long.MAX_VALUE)
                    .thenConsumeWhile(line -> !line.equals("event: lagged"))
                    .expectNext("event: lagged")
                    .expectNextMatches(line -> line.matches("data: \\{\"resume\":[0-9]+}"))
                    .expectNext("")
                    .expectComplete()
                    .verify(Duration.ofSeconds(60));
            Flux.interval(Duration.ofMillis(5))
                    .filter(tick -> http.watches.count() == 0)
                    .blockFirst(SOON);
        }
    }

    @Test
    @Tag("slow")
    void aLargeEventArrivesWholeAlthoughItIsSentInSlices() {
        try (HttpFixture http = new HttpFixture().running()) {
            String large = "0123456".repeat(100_000);
            String encoded = Base64.getEncoder().encodeToString(large.getBytes(StandardCharsets.UTF_8));
            for (int n = 0; n < 3; n++) {
                http.put("/v1/kv/large", large);
            }

            StepVerifier.create(lines(http, "/v1/watch?from=1")
                            .filter(line -> line.startsWith("data: "))
                            .map(line -> line.contains('"' + encoded + '"') && line.endsWith("}"))
                            .take(3))
                    .expectNext(true, true, true)
                    .expectComplete()
                    .verify(SOON);
        }
    }

    @Test
    void aBatchIsARowOfOrdinaryEvents() {
        try (HttpFixture http = new HttpFixture().running()) {
            http.put("/v1/kv/a", "1");
            http.delete("/v1/kv/a");
            StepVerifier.create(lines(http, "/v1/watch?from=1").skip(4))
                    .expectNext("id: 1", "event: put", "data: {\"key\":\"a\",\"value\":\"MQ==\",\"revision\":1}", "")
                    .expectNext("id: 2", "event: delete", "data: {\"key\":\"a\",\"value\":null,\"revision\":2}", "")
                    .thenCancel()
                    .verify(SOON);
        }
    }

    /** The connection would only be closed otherwise, and the client would come back at once. */
    @Test
    void whereThereIsNoPlaceTheAnswerSaysSo() {
        try (HttpFixture http = new HttpFixture().running()) {
            for (int n = 0; n < Watches.MAX_WATCHERS; n++) {
                http.watches
                        .watch(ByteString.EMPTY, 0, n % 2, Watches.Delivery.COPIED)
                        .subscribe();
            }
            Response refused = http.get("/v1/watch");
            refused.isProblem(503, "overloaded", "no");
            assertThat(refused.header("retry-after")).isNotEmpty();
        }
    }

    /** Events are written down on the event loop of each client. On one thread for all, live ones would wait for those that catch up. */
    @Test
    void noClientWaitsForTheEventsOfOthers() {
        Set<String> threads = ConcurrentHashMap.newKeySet();
        EventStream.Settings settings = new EventStream.Settings(SOON, Mono.never());
        EventStream<Integer> stream = new EventStream<>(
                Flux.range(0, 10).publishOn(Schedulers.single()),
                number -> {
                    threads.add(Thread.currentThread().getName());
                    return EventStream.event(new byte[] {'1'});
                },
                settings);
        LoopResources loops = LoopResources.create("client", 1, true);
        DisposableServer server = HttpServer.create()
                .runOn(loops)
                .host("127.0.0.1")
                .port(0)
                .handle((request, response) -> stream.writeTo(response, false))
                .bindNow(SOON);
        try {
            String said = HttpClient.create()
                    .get()
                    .uri("http://127.0.0.1:" + server.port())
                    .responseContent()
                    .aggregate()
                    .asString()
                    .block(SOON);
            assertThat(said).contains("data: 1\n\n".repeat(10));
            assertThat(threads).isNotEmpty().allMatch(name -> name.startsWith("client"));
        } finally {
            server.disposeNow(SOON);
            loops.dispose();
        }
    }

    @Test
    void aWatchThatIsNotCurrentEndsWithTheReason() {
        try (HttpFixture http = new HttpFixture().running()) {
            StepVerifier.create(lines(http, "/v1/watch"))
                    .expectNextCount(4)
                    .then(() -> http.watches.failAll(Problem.noLeader("cut off", null)))
                    .expectNext("event: no-leader")
                    .assertNext(line -> assertThat(line).startsWith("data: {").contains("\"detail\":\"cut off\""))
                    .expectNext("")
                    .expectComplete()
                    .verify(SOON);
        }
    }

    @Test
    void aClientThatLeavesIsForgotten() {
        try (HttpFixture http = new HttpFixture().running()) {
            StepVerifier.create(lines(http, "/v1/watch"))
                    .expectNextCount(4)
                    .then(() -> assertThat(http.watches.count()).isEqualTo(1))
                    .thenCancel()
                    .verify(SOON);
            Flux.interval(Duration.ofMillis(5))
                    .filter(tick -> http.watches.count() == 0)
                    .blockFirst(SOON);
        }
    }

    private static Flux<String> lines(HttpFixture http, String path, String... headers) {
        HttpClient.ResponseReceiver<?> response = http.client()
                .headers(all -> {
                    for (int i = 0; i < headers.length; i += 2) {
                        all.set(headers[i], headers[i + 1]);
                    }
                })
                .get()
                .uri(path);
        StringBuilder rest = new StringBuilder();
        return response.responseContent()
                .asString(StandardCharsets.UTF_8)
                .limitRate(1)
                .concatMapIterable(part -> split(rest.append(part)), 1);
    }

    private static Iterable<String> split(StringBuilder text) {
        java.util.List<String> lines = new java.util.ArrayList<>();
        int end;
        while ((end = text.indexOf("\n")) >= 0) {
            lines.add(text.substring(0, end));
            text.delete(0, end + 1);
        }
        return lines;
    }
}
