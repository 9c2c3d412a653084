package io.reactorraft.server.rsocket;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import io.reactorraft.RaftException;
import io.reactorraft.Role;
import io.reactorraft.server.access.Access;
import io.reactorraft.server.access.PortAccess;
import io.reactorraft.server.access.SecurityFiles;
import io.reactorraft.server.api.Json;
import io.reactorraft.server.api.Problem;
import io.reactorraft.server.api.Replica;
import io.reactorraft.server.api.RequestGate;
import io.reactorraft.server.member.FakeNode;
import io.reactorraft.server.metrics.ServerMetrics;
import io.reactorraft.server.store.ClientBytes;
import io.reactorraft.server.store.KeyValueStore;
import io.reactorraft.server.store.Watches;
import io.reactorraft.spi.internal.HostPort;
import io.rsocket.Payload;
import io.rsocket.RSocket;
import io.rsocket.core.RSocketConnector;
import io.rsocket.exceptions.ApplicationErrorException;
import io.rsocket.exceptions.RejectedException;
import io.rsocket.metadata.CompositeMetadataCodec;
import io.rsocket.metadata.TaggingMetadataCodec;
import io.rsocket.metadata.WellKnownMimeType;
import io.rsocket.transport.netty.client.TcpClientTransport;
import io.rsocket.util.DefaultPayload;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;
import tools.jackson.databind.JsonNode;

/** A real client, which sends its routes as Spring's does. */
class RSocketApiTest {

    private static final Duration SOON = Duration.ofSeconds(60);

    private final KeyValueStore store = new KeyValueStore();
    private final FakeNode node = new FakeNode(store);
    private final Scheduler watchThread = Schedulers.newSingle("test-watch", true);
    private final RequestGate gate = new RequestGate();
    private final Watches watches = new Watches(store, watchThread, gate.clients());
    private final ServerMetrics metrics = new ServerMetrics("1.2.3", "test");
    private final PortAccess portAccess = new Access(SecurityFiles.NONE, metrics.security()).portAccess("rsocket");
    private final RSocketApi face =
            requireNonNull(RSocketApi.open(new HostPort("127.0.0.1", 0), gate, "1.2.3", SOON, portAccess)
                    .block(SOON));
    private final RSocket client = requireNonNull(RSocketConnector.create()
            .metadataMimeType(WellKnownMimeType.MESSAGE_RSOCKET_COMPOSITE_METADATA.getString())
            .dataMimeType("application/json")
            .fragment(64 << 10)
            .connect(TcpClientTransport.create(
                    face.address().host(), face.address().port()))
            .block(SOON));

    RSocketApiTest() {
        gate.open(new Replica(node, store, watches, node.clientSessions(), "test"));
    }

    @AfterEach
    void close() {
        client.dispose();
        face.close().block(SOON);
        watches.close();
        metrics.close();
        watchThread.dispose();
    }

    @Test
    void whatIsPutIsWhatIsGot() {
        assertThat(ask("kv.put", "{\"key\":\"a\",\"value\":\"MQ==\"}").toString())
                .isEqualTo("{\"revision\":1,\"term\":3,\"index\":1}");
        assertThat(ask("kv.get", "{\"key\":\"a\"}").toString())
                .isEqualTo("{\"key\":\"a\",\"value\":\"MQ==\",\"revision\":1}");
        assertThat(ask("kv.put", "{\"key\":\"a\",\"value\":\"Mg==\",\"ifMatch\":1}")
                        .path("revision")
                        .asInt())
                .isEqualTo(2);
        assertThat(ask("kv.get", "{\"key\":\"a\",\"revision\":1,\"consistency\":\"stale\"}")
                        .path("value")
                        .asString())
                .isEqualTo("MQ==");
        assertThat(ask("kv.delete", "{\"key\":\"a\"}").toString()).isEqualTo("{\"revision\":3,\"deleted\":1}");
        assertThat(ask("status", "").path("revision").asInt()).isEqualTo(3);
    }

    @Test
    void aValueOfTheLargestSizeComesThrough() {
        String value = Base64.getEncoder().encodeToString(new byte[1 << 20]);
        ask("kv.put", "{\"key\":\"a\",\"value\":\"" + value + "\"}");
        assertThat(ask("kv.get", "{\"key\":\"a\"}").path("value").asString()).isEqualTo(value);
    }

    @ParameterizedTest
    @Tag("slow")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "kv.get | {\"key\":\"none\"} | not-found",
                "kv.get | {} | invalid",
                "kv.get | {\"key\":\"a//b\"} | invalid",
                "kv.get | {\"key\":\"a\",\"revision\":9} | revision-ahead",
                "kv.get | {\"key\":\"a\",\"consistency\":\"any\"} | invalid",
                "kv.get | not json | invalid",
                "kv.get | [] | invalid",
                "kv.put | {\"key\":\"a\",\"value\":\"?\"} | invalid",
                "kv.put | {\"key\":\"a\",\"value\":\"MQ==\",\"ttl\":1} | invalid",
                "kv.put | {\"key\":\"a\",\"value\":\"MQ==\",\"ifMatch\":7} | precondition",
                "kv.put | {\"key\":\"a\",\"value\":\"MQ==\",\"idempotencyKey\":\"1\"} | invalid",
                "kv.put | {\"key\":\"a\\ud83d\",\"value\":\"MQ==\"} | invalid",
                "kv.delete | {\"key\":\"a\",\"ifNoneMatch\":\"*\"} | invalid",
                "kv.put | {\"key\":\"a\",\"value\":\"MQ==\",\"number\":1} | invalid",
                "kv.put | {\"key\":\"a\",\"value\":\"MQ==\",\"writer\":1,\"number\":1,\"settled\":1} | invalid",
                "kv.put | {\"key\":\"a\",\"value\":\"MQ==\",\"writer\":1,\"number\":1} | writer-ended",
                "kv.range | {\"limit\":1001} | invalid",
                "kv.range | {\"revision\":9} | revision-ahead",
                "kv.range | {\"prefix\":\"/config/\",\"limit\":1000} | invalid",
                "kv.range | {\"prefix\":\"/\"} | invalid",
                "kv.list | {} | not-found",
                "watch | {} | invalid",
            })
    void whatIsRefusedIsAProblemAndRejected(String route, String data, String type) {
        StepVerifier.create(client.requestResponse(payload(route, data)))
                .expectErrorSatisfies(error -> {
                    assertThat(error).isInstanceOf(RejectedException.class);
                    assertThat(error.getMessage())
                            .contains("urn:reactor-raft:problem:" + type)
                            .contains("\"no\"");
                })
                .verify(SOON);
        assertThat(store.revision()).isZero();
    }

    @Test
    void aNumberedWriteIsMadeOnceAndTakesNoIdempotencyKey() {
        long writer = ask("writer.open", "").path("writer").asLong();
        String put = "{\"key\":\"a\",\"value\":\"MQ==\",\"writer\":" + writer + ",\"number\":1}";
        String delete = "{\"key\":\"a\",\"writer\":" + writer + ",\"number\":2,\"settled\":1}";

        assertThat(ask("kv.put", put)).isEqualTo(ask("kv.put", put));
        assertThat(ask("kv.delete", delete)).isEqualTo(ask("kv.delete", delete));
        ask("writer.close", "{\"writer\":" + writer + "}");

        assertThat(store.revision()).isEqualTo(2);
        assertThat(store.remembered()).isZero();
        assertThat(store.writers()).isZero();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "writer.open | {}",
                "writer.close | {\"writer\":1}",
                "kv.delete | {\"key\":\"a\",\"writer\":1,\"number\":1}"
            })
    void nothingOfWritersReachesTheLogBeforeAllMembersHaveAnswered(String route, String data) {
        node.rules(1, "n2");
        StepVerifier.create(client.requestResponse(payload(route, data)))
                .expectErrorSatisfies(error -> assertThat(error).hasMessageContainingAll("not-ready", "n2"))
                .verify(SOON);

        assertThat(ask("kv.put", "{\"key\":\"a\",\"value\":\"MQ==\"}")
                        .path("index")
                        .asInt())
                .isEqualTo(1);
    }

    @Test
    void thePagesOfARangeShowOneRevision() {
        for (String key : List.of("j", "k1", "k2", "k3")) {
            ask("kv.put", "{\"key\":\"" + key + "\",\"value\":\"MQ==\"}");
        }
        JsonNode first = ask("kv.range", "{\"prefix\":\"k\",\"limit\":2}");
        ask("kv.delete", "{\"key\":\"k3\"}");
        JsonNode second =
                ask("kv.range", "{\"prefix\":\"k\",\"after\":\"k2\",\"revision\":" + first.path("revision") + "}");

        assertThat(first.findValuesAsString("key")).containsExactly("k1", "k2");
        assertThat(first.path("more").asBoolean()).isTrue();
        assertThat(second.findValuesAsString("key")).containsExactly("k3");
        assertThat(second.path("more").asBoolean()).isFalse();
    }

    @Test
    void aClientLearnsTheRevisionFromAnEmptyRange() {
        ask("kv.put", "{\"key\":\"a\",\"value\":\"MQ==\"}");

        assertThat(ask("kv.range", "{\"prefix\":\"reactor-raft/probe/\",\"limit\":1000}"))
                .hasToString("{\"revision\":1,\"entries\":[],\"more\":false}");
    }

    @Test
    void aWatchIsRefusedForAWrongPrefixAndEndsIfItIsNotCurrent() {
        StepVerifier.create(client.requestStream(payload("watch", "{\"prefix\":\"/a\"}")))
                .expectErrorMatches(error -> String.valueOf(error.getMessage()).contains("begin with a slash"))
                .verify(SOON);
        StepVerifier.create(client.requestStream(payload("watch", "{}")).map(RSocketApiTest::text))
                .expectNextCount(1)
                .then(() -> watches.failAll(Problem.noLeader("cut off", null)))
                .expectErrorMatches(error -> String.valueOf(error.getMessage()).contains("problem:no-leader"))
                .verify(SOON);
    }

    @Test
    void theClusterIsShownNowAndWithEachLeader() {
        StepVerifier.create(client.requestStream(payload("cluster", "")).map(RSocketApiTest::text))
                .expectNext(
                        "{\"clusterId\":\"test\",\"id\":\"n1\",\"leader\":\"n1\",\"term\":3,\"history\":\"\",\"generation\":0,"
                                + "\"batches\":true,\"watchBatches\":true,\"storeFull\":false,\"members\":["
                                + "{\"id\":\"n1\",\"rsocket\":null,\"voter\":true},{\"id\":\"n2\",\"rsocket\":null,\"voter\":false}]}")
                .then(() -> node.leadership(4, Role.FOLLOWER, null))
                .expectNextMatches(shown -> shown.contains("\"leader\":null"))
                .then(face::endStreams)
                .expectComplete()
                .verify(SOON);
    }

    @Test
    void anUnknownOutcomeIsNotRejected() {
        node.failing(new RaftException.OutcomeUnknown("leadership was lost"));
        StepVerifier.create(client.requestResponse(payload("kv.put", "{\"key\":\"a\",\"value\":\"MQ==\"}")))
                .expectErrorSatisfies(error -> {
                    assertThat(error).isInstanceOf(ApplicationErrorException.class);
                    assertThat(error.getMessage()).contains("outcome-unknown").contains("\"applied\":\"unknown\"");
                })
                .verify(SOON);
    }

    @Test
    void aWatchTellsAsMuchAsItIsAskedForAndNoMore() {
        for (int n = 0; n < 5; n++) {
            ask("kv.put", "{\"key\":\"k" + n + "\",\"value\":\"MQ==\"}");
        }
        StepVerifier.create(
                        client.requestStream(payload("watch", "{\"prefix\":\"k\",\"from\":1}"))
                                .map(RSocketApiTest::text),
                        0)
                .thenRequest(2)
                .expectNext("{\"event\":\"bookmark\",\"revision\":0}")
                .expectNext("{\"event\":\"put\",\"key\":\"k0\",\"value\":\"MQ==\",\"revision\":1}")
                .expectNoEvent(Duration.ofMillis(200))
                .thenRequest(1)
                .expectNextMatches(event -> event.contains("\"k1\""))
                .then(() -> assertThat(watches.count()).isEqualTo(1))
                .thenCancel()
                .verify(SOON);
        reactor.core.publisher.Flux.interval(Duration.ofMillis(5))
                .filter(tick -> watches.count() == 0)
                .blockFirst(SOON);
    }

    @ParameterizedTest
    @EnumSource
    void aWatchSendsBatchesOfTheSizeThatItsClientAsksFor(DataFormat format) {
        for (int n = 0; n < 5; n++) {
            ask("kv.put", "{\"key\":\"k\",\"value\":\"MQ==\"}");
        }
        RSocket own = requireNonNull(RSocketConnector.create()
                .metadataMimeType(WellKnownMimeType.MESSAGE_RSOCKET_COMPOSITE_METADATA.getString())
                .dataMimeType("application/" + format)
                .connect(TcpClientTransport.create(
                        face.address().host(), face.address().port()))
                .block(SOON));
        byte[] request = format.bytes(Json.object().put("from", 1).put("batch", 3));
        Payload watch = DefaultPayload.create(
                Unpooled.wrappedBuffer(request), payload("watch", "").metadata());

        StepVerifier.create(own.requestStream(watch)
                        .concatMap(batch -> Mono.fromCallable(() -> format.parse(ByteBufUtil.getBytes(batch.data()))))
                        .map(batch -> String.join(",", batch.path("events").findValuesAsString("revision"))))
                .expectNext("0", "1,2,3", "4,5")
                .thenCancel()
                .verify(SOON);
        own.dispose();
    }

    @Test
    void leadershipShowsTheCurrentValueAndThenEveryChange() {
        StepVerifier.create(client.requestStream(payload("leadership", "")).map(RSocketApiTest::text), 1)
                .expectNext("{\"group\":\"default\",\"term\":3,\"role\":\"leader\",\"leader\":\"n1\"}")
                .then(() -> node.leadership(4, Role.FOLLOWER, "n2"))
                .then(() -> node.leadership(5, Role.FOLLOWER, "n3"))
                .thenRequest(1)
                .expectNextMatches(shown -> shown.contains("\"term\":5") || shown.contains("\"term\":4"))
                .thenCancel()
                .verify(SOON);
    }

    @Test
    void streamsEndWhenTheServerStops() {
        StepVerifier.create(client.requestStream(payload("watch", "")))
                .expectNextCount(1)
                .then(face::endStreams)
                .expectComplete()
                .verify(SOON);
    }

    @Test
    void aRequestCountsItsBytesAndElementsUntilItEnds() {
        String steps = IntStream.range(0, 500)
                .mapToObj(n -> "{\"delete\":\"" + n + "\"}")
                .collect(Collectors.joining(",", "{\"then\":[", "]}"));
        try (ClientBytes.Share others = gate.clients().share()) {
            others.add(gate.clients().limit() - 30_000);

            StepVerifier.create(client.requestResponse(payload("kv.transaction", steps)))
                    .expectErrorSatisfies(error -> assertThat(error).hasMessageContaining("there is no room"))
                    .verify(SOON);
            others.add(29_500);
            assertThat(ask("kv.put", "{\"key\":\"a\",\"value\":\"MQ==\"}").has("revision"))
                    .as("a small request gets through")
                    .isTrue();
        }

        assertThat(ask("kv.transaction", steps).has("revision")).isTrue();
        StepVerifier.create(client.requestStream(payload("watch", "{}" + " ".repeat(40_000))))
                .expectNextCount(1)
                .then(() -> assertThat(gate.clients().taken()).isGreaterThan(40_000))
                .then(face::endStreams)
                .expectComplete()
                .verify(SOON);
        assertThat(gate.clients().taken()).isLessThan(1_000);
    }

    @Test
    void aRequestWithoutARouteIsToldSo() {
        StepVerifier.create(client.requestResponse(DefaultPayload.create("{}")))
                .expectErrorSatisfies(error -> assertThat(error.getMessage()).contains("no route"))
                .verify(SOON);
    }

    private JsonNode ask(String route, String data) {
        Payload answer = requireNonNull(client.requestResponse(payload(route, data))
                .onErrorResume(error -> Mono.error(new AssertionError(error.getMessage(), error)))
                .block(SOON));
        try {
            return Json.parse(text(answer).getBytes(StandardCharsets.UTF_8));
        } catch (IOException garbled) {
            throw new AssertionError(garbled);
        }
    }

    private static String text(Payload payload) {
        String text = payload.getDataUtf8();
        payload.release();
        return text;
    }

    private static Payload payload(String route, String data) {
        ByteBufAllocator allocator = ByteBufAllocator.DEFAULT;
        CompositeByteBuf metadata = allocator.compositeBuffer();
        ByteBuf routes = TaggingMetadataCodec.createRoutingMetadata(allocator, List.of(route))
                .getContent();
        CompositeMetadataCodec.encodeAndAddMetadata(
                metadata, allocator, WellKnownMimeType.MESSAGE_RSOCKET_ROUTING, routes);
        return DefaultPayload.create(Unpooled.copiedBuffer(data, StandardCharsets.UTF_8), metadata);
    }
}
