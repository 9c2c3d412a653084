package io.reactorraft.server.rsocket;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.ssl.SslContextBuilder;
import io.reactorraft.server.access.Access;
import io.reactorraft.server.access.SecurityFiles;
import io.reactorraft.server.access.SecurityFiles.ClientTls;
import io.reactorraft.server.access.TestAuthority;
import io.reactorraft.server.api.Replica;
import io.reactorraft.server.api.RequestGate;
import io.reactorraft.server.member.FakeNode;
import io.reactorraft.server.metrics.ServerMetrics;
import io.reactorraft.server.store.KeyValueStore;
import io.reactorraft.server.store.Watches;
import io.reactorraft.spi.internal.HostPort;
import io.rsocket.Payload;
import io.rsocket.RSocket;
import io.rsocket.core.RSocketConnector;
import io.rsocket.metadata.AuthMetadataCodec;
import io.rsocket.metadata.CompositeMetadataCodec;
import io.rsocket.metadata.TaggingMetadataCodec;
import io.rsocket.metadata.WellKnownMimeType;
import io.rsocket.transport.netty.client.TcpClientTransport;
import io.rsocket.util.DefaultPayload;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.netty.tcp.TcpClient;
import reactor.test.StepVerifier;

/** Clients with tokens and certificates, over TLS. */
class RSocketAccessTest {

    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String PUT = "{\"key\":\"a\",\"value\":\"MQ==\"}";

    @TempDir
    private Path directory;

    private final KeyValueStore store = new KeyValueStore();
    private final Scheduler watchThread = Schedulers.newSingle("test-watch", true);
    private final RequestGate gate = new RequestGate();
    private final Watches watches = new Watches(store, watchThread, gate.clients());
    private final ServerMetrics metrics = new ServerMetrics("1.2.3", "test");
    private TestAuthority ours;
    private Access access;
    private RSocketApi face;

    @BeforeEach
    void open() throws Exception {
        ours = new TestAuthority(directory, "ours");
        Path tokens = ours.write("tokens", "reads read\nwrites write\ncert:alice write\n");
        ClientTls certificate = ours.issue("n1", "127.0.0.1");
        access = new Access(
                new SecurityFiles(null, certificate, tokens, Set.of()), metrics.security(), Duration.ofMillis(100));
        access.ready().block(SOON);
        face = requireNonNull(
                RSocketApi.open(new HostPort("127.0.0.1", 0), gate, "1.2.3", SOON, access.portAccess("rsocket"))
                        .block(SOON));
        FakeNode node = new FakeNode(store);
        gate.open(new Replica(node, store, watches, node.clientSessions(), "test"));
    }

    @AfterEach
    void close() {
        face.close().block(SOON);
        access.close();
        watches.close();
        metrics.close();
        watchThread.dispose();
    }

    @Test
    void theTokenOfTheConnectionCountsUnlessARequestHasItsOwn() throws Exception {
        RSocket reader = connect("reads", null);

        assertThat(ask(reader, "status", "", null)).contains("\"id\"");
        assertThat(ask(reader, "kv.put", PUT, null)).contains("forbidden", "403");
        assertThat(ask(reader, "kv.put", PUT, "writes")).contains("\"revision\":1");
        assertThat(ask(reader, "kv.get", "{\"key\":\"a\"}", "guess")).contains("unauthenticated");
        assertThat(ask(connect(null, null), "status", "", null)).contains("unauthenticated", "401");
        assertThat(ask(connect("guess", null), "status", "", "reads"))
                .as("the connection itself is refused")
                .doesNotContain("\"id\"");
        assertThat(metrics.scrape())
                .contains(
                        "port=\"rsocket\",reason=\"forbidden\"} 1.0",
                        "port=\"rsocket\",reason=\"unauthenticated\"} 3.0");
    }

    @Test
    void theDataOfAnUnauthorizedRequestIsNotParsed() throws Exception {
        assertThat(ask(connect(null, null), "kv.put", "{garbled", null)).contains("unauthenticated");
        assertThat(ask(connect("reads", null), "kv.put", "{garbled", null)).contains("forbidden");
        assertThat(ask(connect("reads", null), "kv.list", "{garbled", null)).contains("not-found");
        assertThat(ask(connect("writes", null), "kv.put", "{garbled", null)).contains("is not JSON");
    }

    @Test
    @Tag("slow")
    void aStreamEndsOnceItsTokenIsRemoved() throws Exception {
        Payload watch = DefaultPayload.create(Unpooled.EMPTY_BUFFER, metadata("watch", null));
        StepVerifier.create(connect("reads", null).requestStream(watch).doOnNext(Payload::release))
                .expectNextCount(1)
                .then(() -> replaceTokens("writes write\n"))
                .thenConsumeWhile(event -> true)
                .expectErrorSatisfies(error -> assertThat(error).hasMessageContaining("unauthenticated"))
                .verify(SOON);
    }

    private void replaceTokens(String text) {
        try {
            ours.write("tokens", text);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Test
    @Tag("slow")
    void aCertificateReplacesATokenAndPlainTextIsRefused() throws Exception {
        assertThat(ask(connect(null, ours.issue("alice")), "kv.put", PUT, null)).contains("\"revision\":1");
        assertThat(ask(connect(null, ours.issue("bob")), "status", "", null)).contains("unauthenticated");

        // Of the same name: otherwise the client would notice that its certificate is of no use, and show none.
        TestAuthority theirs = new TestAuthority(Files.createDirectory(directory.resolve("theirs")), "ours");
        for (ClientTls bad : List.of(ours.expired("alice"), theirs.issue("alice"))) {
            assertThat(failure(bad)).isNotNull();
        }
        TcpClient plain =
                TcpClient.create().host("127.0.0.1").port(face.address().port());
        RSocket client = requireNonNull(RSocketConnector.create()
                .connect(TcpClientTransport.create(plain))
                .block(SOON));
        assertThat(client.onClose().thenReturn("closed").onErrorReturn("closed").block(SOON))
                .isEqualTo("closed");
        assertThat(metrics.scrape()).contains("port=\"rsocket\",reason=\"tls\"} 3.0");
    }

    @Test
    @Tag("slow")
    void aConnectionHasABoundedNumberOfRequestsUnderWay() throws Exception {
        RSocket client = connect("reads", null);
        List<Disposable> watches = new ArrayList<>();
        for (int i = 0; i < BoundedRequests.MAX_REQUESTS; i++) {
            watches.add(client.requestStream(DefaultPayload.create(Unpooled.EMPTY_BUFFER, metadata("watch", null)))
                    .subscribe(event -> {}, refused -> {}));
        }
        assertThat(ask(client, "status", "", null)).contains("overloaded");

        watches.forEach(Disposable::dispose);
        assertThat(Flux.interval(Duration.ofMillis(20))
                        .onBackpressureDrop()
                        .concatMap(tick -> client.requestResponse(
                                        DefaultPayload.create(Unpooled.EMPTY_BUFFER, metadata("status", null)))
                                .map(Payload::getDataUtf8)
                                .onErrorReturn(""))
                        .filter(answer -> answer.contains("\"id\""))
                        .blockFirst(SOON))
                .isNotNull();
    }

    private @Nullable String failure(ClientTls bad) throws Exception {
        String answer = ask(connect(null, bad), "status", "", "reads");
        return answer.contains("\"id\"") ? null : answer;
    }

    private RSocket connect(@Nullable String token, @Nullable ClientTls own) throws Exception {
        SslContextBuilder tls =
                SslContextBuilder.forClient().trustManager(ours.file().toFile());
        if (own != null) {
            tls.keyManager(own.certificate().toFile(), own.key().toFile());
        }
        io.netty.handler.ssl.SslContext context = tls.build();
        TcpClient client = TcpClient.create()
                .host("127.0.0.1")
                .port(face.address().port())
                .secure(spec -> spec.sslContext(context));
        RSocketConnector connector = RSocketConnector.create()
                .metadataMimeType(WellKnownMimeType.MESSAGE_RSOCKET_COMPOSITE_METADATA.getString())
                .dataMimeType("application/json");
        if (token != null) {
            connector.setupPayload(DefaultPayload.create(Unpooled.EMPTY_BUFFER, metadata(null, token)));
        }
        return requireNonNull(
                connector.connect(TcpClientTransport.create(client)).block(SOON));
    }

    private static String ask(RSocket client, String route, String data, @Nullable String token) {
        Payload request =
                DefaultPayload.create(Unpooled.copiedBuffer(data, StandardCharsets.UTF_8), metadata(route, token));
        return requireNonNull(client.requestResponse(request)
                .map(Payload::getDataUtf8)
                .onErrorResume(error -> reactor.core.publisher.Mono.just(String.valueOf(error.getMessage())))
                .block(SOON));
    }

    static ByteBuf metadata(@Nullable String route, @Nullable String token) {
        ByteBufAllocator heap = ByteBufAllocator.DEFAULT;
        CompositeByteBuf metadata = heap.compositeBuffer();
        if (route != null) {
            CompositeMetadataCodec.encodeAndAddMetadata(
                    metadata,
                    heap,
                    WellKnownMimeType.MESSAGE_RSOCKET_ROUTING,
                    TaggingMetadataCodec.createTaggingContent(heap, List.of(route)));
        }
        if (token != null) {
            CompositeMetadataCodec.encodeAndAddMetadata(
                    metadata,
                    heap,
                    WellKnownMimeType.MESSAGE_RSOCKET_AUTHENTICATION,
                    AuthMetadataCodec.encodeBearerMetadata(heap, token.toCharArray()));
        }
        return metadata;
    }
}
