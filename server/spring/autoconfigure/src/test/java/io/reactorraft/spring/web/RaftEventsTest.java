package io.reactorraft.spring.web;

import static io.reactorraft.spring.web.RaftEvents.HEARTBEAT_INTERVAL;
import static io.reactorraft.spring.web.RaftEvents.MAX_WITHOUT_LEADER;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Leadership;
import io.reactorraft.RaftException;
import io.reactorraft.Role;
import io.reactorraft.coordination.table.ShapeException;
import io.reactorraft.coordination.table.TableChange;
import io.reactorraft.spring.boot.internal.web.EventStreams;
import io.reactorraft.spring.boot.internal.web.ResponseInContext;
import io.reactorraft.stream.GapException;
import io.reactorraft.stream.Position;
import io.reactorraft.stream.Update;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.http.codec.ServerSentEvent;
import org.springframework.test.web.reactive.server.WebTestClient;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;
import reactor.test.StepVerifier;

/** A browser's stream stays open while it is quiet, and ends in order when the instance cannot keep it current. */
class RaftEventsTest {
    private static final Duration SOON = Duration.ofSeconds(30);
    private static final String INDENTED = " total: 5\n  ann: 2\n\nbob:\u2028 3\n";
    private static final Position FIRST = Position.parse("9f3c2a1be07d4c55-7");

    private final WebTestClient client = WebTestClient.bindToController(new Events())
            .webFilter(new ResponseInContext(new EventStreams()))
            .configureClient()
            .responseTimeout(SOON)
            .build();

    @RestController
    static final class Events {
        @GetMapping("/updates")
        Flux<ServerSentEvent<Update<String, Long>>> updates(
                @RequestHeader(name = "Last-Event-ID", required = false) @Nullable Position last) {
            return RaftEvents.sse(Flux.just(
                    last == null
                            ? new Update.Reset<String, Long>(FIRST, "all")
                            : new Update.Next<String, Long>(last.at(last.index() + 1), 5L, Instant.EPOCH, 1)));
        }

        @GetMapping("/text")
        Flux<ServerSentEvent<String>> text() {
            return RaftEvents.sse(Flux.just("a\r\rid:forged\r\nb"));
        }

        @GetMapping("/indented")
        Flux<ServerSentEvent<String>> indented() {
            return RaftEvents.sse(Flux.just(INDENTED));
        }

        @GetMapping("/unreadable")
        Flux<ServerSentEvent<TableChange<Long, Long>>> unreadable() {
            return RaftEvents.sse(Flux.error(new ShapeException("the class has a secret", null)));
        }

        @GetMapping("/other")
        Flux<ServerSentEvent<String>> other() {
            return Flux.just(ServerSentEvent.builder("a").build());
        }
    }

    private static boolean isHeartbeat(ServerSentEvent<?> event) {
        return event.data() == null && event.comment() != null;
    }

    private static Leadership ledBy(@Nullable String leader) {
        return new Leadership("default", 1, Role.FOLLOWER, leader);
    }

    @Test
    void aQuietStreamHasHeartbeatsFromItsBeginning() {
        StepVerifier.withVirtualTime(() -> RaftEvents.sse(Flux.never()))
                .expectNextMatches(event -> isHeartbeat(event) && event.retry() != null)
                .expectNoEvent(HEARTBEAT_INTERVAL)
                .expectNextMatches(RaftEventsTest::isHeartbeat)
                .thenCancel()
                .verify(SOON);
    }

    @Test
    void aStalledBrowserGathersNeitherHeartbeatsNorValues() {
        AtomicInteger taken = new AtomicInteger();
        StepVerifier.withVirtualTime(
                        () -> RaftEvents.sse(Flux.range(0, 1_000).hide().doOnNext(value -> taken.incrementAndGet())), 1)
                .expectNextCount(1)
                .thenAwait(Duration.ofHours(1))
                .then(() -> assertThat(taken).hasValueBetween(1, 2))
                .thenRequest(Long.MAX_VALUE)
                .recordWith(ArrayList::new)
                .thenConsumeWhile(event -> true)
                .consumeRecordedWith(events -> assertThat(events)
                        .hasSize(1_000 + 1)
                        .filteredOn(RaftEventsTest::isHeartbeat)
                        .hasSize(1))
                .expectComplete()
                .verify(SOON);
    }

    @Test
    void theStreamEndsInOrderUnlessTheApplicationFailed() {
        for (Flux<String> end : List.<Flux<String>>of(
                Flux.empty(),
                Flux.error(new RaftException.Stopped("stops", null)),
                Flux.error(new GapException(GapException.Kind.COMPACTED, "gap")))) {
            StepVerifier.create(RaftEvents.sse(end.startWith("last")).mapNotNull(ServerSentEvent::data))
                    .expectNext("last")
                    .expectComplete()
                    .verify(SOON);
        }
        StepVerifier.create(RaftEvents.sse(Flux.error(new RaftException.Rejected("no such lot"))))
                .expectNextCount(1)
                .expectError(RaftException.Rejected.class)
                .verify(SOON);
    }

    @Test
    void anElectionIsSatOutButALongTimeWithoutALeaderEndsTheStream() {
        Sinks.Many<Leadership> leadership = Sinks.many().replay().latestOrDefault(ledBy(null));
        Duration almost = MAX_WITHOUT_LEADER.minusSeconds(1);
        StepVerifier.withVirtualTime(
                        () -> RaftEvents.sse(Flux.never(), leadership.asFlux()).filter(event -> !isHeartbeat(event)))
                .expectSubscription()
                .expectNoEvent(almost)
                .then(() -> leadership.tryEmitNext(ledBy("n1")))
                .expectNoEvent(Duration.ofMinutes(5))
                .then(() -> leadership.tryEmitNext(ledBy(null)))
                .expectNoEvent(almost)
                .then(() -> leadership.tryEmitNext(new Leadership("default", 2, Role.CANDIDATE, null)))
                .thenAwait(Duration.ofSeconds(1))
                .expectComplete()
                .verify(SOON);
    }

    @Test
    void anUpdateHasItsPositionAsItsIdAndSpringReadsThatBack() {
        assertThat(body(client.get().uri("/updates")))
                .containsPattern("id: ?9f3c2a1be07d4c55-7\nevent: ?reset\ndata: ?\\{.*\"state\":\"all\"");
        assertThat(body(client.get().uri("/updates").header("Last-Event-ID", FIRST.toString())))
                .containsPattern("id: ?9f3c2a1be07d4c55-8\nevent: ?next\ndata: ?\\{.*\"command\":5")
                .contains("\"type\":\"Long\"");
        client.get()
                .uri("/updates")
                .header("Last-Event-ID", "null")
                .exchange()
                .expectStatus()
                .isBadRequest();
    }

    @Test
    void aRowThatCannotBeReadEndsTheStreamWithAProblem() {
        assertThat(body(client.get().uri("/unreadable")))
                .containsPattern("event: ?problem\nretry: ?10000\ndata: ?\\{.*:problem:incompatible-data.*}\n\n$")
                .doesNotContain("secret");
    }

    @Test
    void textCannotForgeAnEvent() {
        assertThat(body(client.get().uri("/text")).lines())
                .anyMatch(line -> line.matches("data: ?id:forged"))
                .noneMatch(line -> line.startsWith("id:"));
    }

    @Test
    void aBrowserGetsIndentedTextUnchanged() {
        assertThat(body(client.get().uri("/indented"))
                        .lines()
                        .filter(line -> line.startsWith("data:"))
                        .map(line -> line.replaceFirst("^data: ?", ""))
                        .collect(Collectors.joining("\n")))
                .isEqualTo(INDENTED);
    }

    @Test
    void onlyTheseStreamsTellProxiesNotToBufferOrCompress() {
        client.get().uri("/text").exchange().expectHeader().valueEquals("Cache-Control", "no-store, no-transform");
        client.get().uri("/other").exchange().expectHeader().doesNotExist("Cache-Control");
        client.get().uri("/text").exchange().expectHeader().valueEquals("X-Accel-Buffering", "no");
        client.get().uri("/other").exchange().expectHeader().doesNotExist("X-Accel-Buffering");
    }

    private static String body(WebTestClient.RequestHeadersSpec<?> request) {
        return String.valueOf(
                request.exchange().expectBody(String.class).returnResult().getResponseBody());
    }
}
