package io.reactorraft.server.rsocket;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import io.reactorraft.coordination.internal.store.Commands;
import io.reactorraft.coordination.internal.store.Key;
import io.reactorraft.server.access.Access;
import io.reactorraft.server.access.PortAccess;
import io.reactorraft.server.access.SecurityFiles;
import io.reactorraft.server.api.ConnectionLimit;
import io.reactorraft.server.api.Json;
import io.reactorraft.server.api.Replica;
import io.reactorraft.server.api.RequestGate;
import io.reactorraft.server.member.FakeNode;
import io.reactorraft.server.metrics.ServerMetrics;
import io.reactorraft.server.store.ClientBytes;
import io.reactorraft.server.store.KeyValueStore;
import io.reactorraft.server.store.Watches;
import io.reactorraft.server.trace.TraceParent;
import io.reactorraft.spi.internal.HostPort;
import io.rsocket.Payload;
import io.rsocket.RSocket;
import io.rsocket.core.RSocketConnector;
import io.rsocket.exceptions.RejectedException;
import io.rsocket.exceptions.RejectedSetupException;
import io.rsocket.frame.FrameHeaderCodec;
import io.rsocket.frame.FrameLengthCodec;
import io.rsocket.frame.FrameType;
import io.rsocket.frame.RequestResponseFrameCodec;
import io.rsocket.frame.RequestStreamFrameCodec;
import io.rsocket.frame.SetupFrameCodec;
import io.rsocket.metadata.CompositeMetadataCodec;
import io.rsocket.metadata.MimeTypeMetadataCodec;
import io.rsocket.metadata.TaggingMetadataCodec;
import io.rsocket.metadata.WellKnownMimeType;
import io.rsocket.transport.netty.client.TcpClientTransport;
import io.rsocket.util.DefaultPayload;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;
import reactor.util.retry.Retry;
import tools.jackson.databind.JsonNode;

/** Clients of all kinds: what they speak, and what becomes of those that do not listen. */
@Tag("slow")
class RSocketClientsTest {

    private static final Duration SOON = Duration.ofSeconds(60);
    private static final int MIB = 1 << 20;
    private static final String COMPOSITE = WellKnownMimeType.MESSAGE_RSOCKET_COMPOSITE_METADATA.getString();
    private static final String ROUTING = WellKnownMimeType.MESSAGE_RSOCKET_ROUTING.getString();

    private final KeyValueStore store = new KeyValueStore();
    private final FakeNode node = new FakeNode(store);
    private final Scheduler watchThread = Schedulers.newSingle("test-watch", true);
    private final RequestGate gate =
            new RequestGate(new ConnectionLimit(1, "all places are taken"), ClientBytes.ofProcess());
    private final Watches watches = new Watches(store, watchThread, gate.clients());
    private final ServerMetrics metrics = new ServerMetrics("1.2.3", "test");
    private final PortAccess portAccess = new Access(SecurityFiles.NONE, metrics.security()).portAccess("rsocket");
    private final RSocketApi face =
            requireNonNull(RSocketApi.open(new HostPort("127.0.0.1", 0), gate, "1.2.3", SOON, portAccess)
                    .block(SOON));

    RSocketClientsTest() {
        gate.open(new Replica(node, store, watches, node.clientSessions(), "test"));
    }

    @AfterEach
    void close() {
        face.close().block(SOON);
        watches.close();
        metrics.close();
        watchThread.dispose();
    }

    /** As Spring Boot's own requester does. */
    @Test
    void aClientThatSpeaksCborIsAnsweredInCbor() throws IOException {
        RSocket client = connect("application/cbor", COMPOSITE);
        byte[] value = {0, 1, (byte) 0xFF};
        byte[] put = DataFormat.CBOR.bytes(Json.object().put("key", "a").put("value", value));
        JsonNode done = DataFormat.CBOR.parse(ask(client, composite("kv.put", null), put));
        assertThat(done.path("revision").asInt()).isEqualTo(1);
        byte[] get = DataFormat.CBOR.bytes(Json.object().put("key", "a"));
        JsonNode got = DataFormat.CBOR.parse(ask(client, composite("kv.get", null), get));
        assertThat(got.path("value").isBinary()).isTrue();
        assertThat(got.path("value").binaryValue()).isEqualTo(value);
        assertThat(got.path("key").asString()).isEqualTo("a");

        JsonNode status = Json.parse(ask(client, composite("status", "application/json"), new byte[0]));
        assertThat(status.path("revision").asInt())
                .as("a request may say for itself what it speaks")
                .isEqualTo(1);
        byte[] json = "{\"key\":\"a\"}".getBytes(StandardCharsets.UTF_8);
        assertThat(Json.parse(ask(client, composite("kv.get", null), json))
                        .path("value")
                        .asString())
                .as("a client that was written before there was CBOR")
                .isEqualTo("AAH/");
        StepVerifier.create(client.requestResponse(
                        payload(composite("kv.get", null), "[]".getBytes(StandardCharsets.UTF_8))))
                .expectErrorSatisfies(error -> assertThat(error.getMessage()).contains("is not CBOR"))
                .verify(SOON);
    }

    /** Such a request says nothing about its format, so the connection decides. Data or metadata may ask for the other one. */
    @Test
    void aRequestWithoutDataIsAnsweredInTheFormatOfTheConnection() throws IOException {
        RSocket cbor = connect("application/cbor", COMPOSITE);
        byte[] none = {};
        byte[] emptyJson = "{}".getBytes(StandardCharsets.UTF_8);

        assertThat(DataFormat.CBOR
                        .parse(ask(cbor, composite("status", null), none))
                        .path("id")
                        .asString())
                .isEqualTo("n1");
        assertThat(DataFormat.CBOR
                        .parse(firstOf(cbor, composite("leadership", null), none))
                        .path("leader")
                        .asString())
                .isEqualTo("n1");
        assertThat(Json.parse(ask(cbor, composite("status", null), emptyJson))
                        .path("id")
                        .asString())
                .isEqualTo("n1");
        assertThat(Json.parse(firstOf(cbor, composite("leadership", null), emptyJson))
                        .path("leader")
                        .asString())
                .isEqualTo("n1");
        assertThat(Json.parse(firstOf(cbor, composite("leadership", "application/json"), none))
                        .path("leader")
                        .asString())
                .isEqualTo("n1");
    }

    /** The entry is named as the header is in HTTP: so does RSocket's own instrumentation write it. */
    @ParameterizedTest
    @CsvSource({
        "kv.get, '{\"key\":\"a\"}'",
        "kv.put, '{\"key\":\"a\",\"value\":\"\"}'",
        "kv.delete, '{\"key\":\"a\"}'",
    })
    void eachRequestBelongsToTheTraceOfItsMetadata(String route, String data) {
        List<String> traces = new ArrayList<>();
        node.before(Mono.deferContextual(context -> {
            traces.add(context.get(TraceParent.class).traceId());
            return Mono.error(new IllegalStateException("seen"));
        }));
        String id = "0af7651916cd43dd8448eb211c80319c";
        CompositeByteBuf metadata = composite(route, null);
        CompositeMetadataCodec.encodeAndAddMetadata(
                metadata,
                ByteBufAllocator.DEFAULT,
                "traceparent",
                ByteBufUtil.writeUtf8(ByteBufAllocator.DEFAULT, "00-" + id + "-b7ad6b7169203331-01"));

        StepVerifier.create(connect("application/json", COMPOSITE)
                        .requestResponse(payload(metadata, data.getBytes(StandardCharsets.UTF_8))))
                .expectError()
                .verify(SOON);
        assertThat(traces).containsExactly(id);
    }

    @Test
    void oneConnectionHasSoManyStreamsOfLeadershipAndNoMore() {
        RSocket client = connect("application/json", COMPOSITE);
        Flux<Payload> stream = Flux.defer(
                        () -> client.requestStream(payload(composite("leadership", null), new byte[0])))
                .doOnNext(Payload::release);
        int limit = ClusterRoutes.MAX_LEADERSHIP_STREAMS;

        StepVerifier.create(Flux.range(0, limit).flatMap(n -> stream, limit))
                .expectNextCount(limit)
                .then(() -> StepVerifier.create(stream)
                        .expectErrorSatisfies(error -> assertThat(error)
                                .isInstanceOf(RejectedException.class)
                                .hasMessageContaining("problem:overloaded")
                                .hasMessageContaining("cancel some"))
                        .verify(SOON))
                .thenCancel()
                .verify(SOON);

        stream.retryWhen(Retry.fixedDelay(Long.MAX_VALUE, Duration.ofMillis(20))) // until the cancelled ones have ended
                .blockFirst(SOON);
    }

    @ParameterizedTest
    @ValueSource(strings = {"application/json;charset=UTF-8", "application/binary", "text/plain", "Application/JSON"})
    void everythingThatNamesNoOtherFormatIsJson(String type) throws IOException {
        JsonNode status = Json.parse(ask(connect(type, COMPOSITE), composite("status", null), new byte[0]));
        assertThat(status.path("id").asString()).isEqualTo("n1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"application/x-protobuf", "application/avro", "application/vnd.google.protobuf"})
    void aFormatThatNobodyUnderstandsIsRefusedByNameAtOnce(String type) {
        StepVerifier.create(connect(type, COMPOSITE).onClose())
                .expectErrorSatisfies(error -> assertThat(error)
                        .isInstanceOf(RejectedSetupException.class)
                        .hasMessageContaining("'" + type + "'")
                        .hasMessageContaining("application/cbor"))
                .verify(SOON);
    }

    @ParameterizedTest
    @CsvSource({"message/x.rsocket.routing.v0", "text/plain"})
    void aRouteMayStandAlone(String type) throws IOException {
        ByteBuf route =
                type.equals(ROUTING) ? routing("status") : Unpooled.copiedBuffer("status", StandardCharsets.UTF_8);
        JsonNode status = Json.parse(ask(connect("application/json", type), route, new byte[0]));
        assertThat(status.path("id").asString()).isEqualTo("n1");
    }

    @Test
    void oneConnectionTooManyIsToldWhy() throws IOException {
        RSocket first = connect("application/json", COMPOSITE);
        ask(first, composite("status", null), new byte[0]);
        StepVerifier.create(connect("application/json", COMPOSITE).onClose())
                .expectErrorSatisfies(error -> assertThat(error)
                        .isInstanceOf(RejectedSetupException.class)
                        .hasMessage("all places are taken"))
                .verify(SOON);
    }

    /** It asked for everything at once. Were it not for the pace, all of it would wait, and it would be cut off. */
    @Test
    void aWatchGoesAsFastAsItsClientReads() throws IOException {
        int changes = 40;
        for (int n = 0; n < changes; n++) {
            put("k" + n);
        }
        try (Socket socket = rawClient()) {
            ByteBuf all = Unpooled.copiedBuffer("{\"from\":1}", StandardCharsets.UTF_8);
            send(
                    socket,
                    RequestStreamFrameCodec.encode(
                            ByteBufAllocator.DEFAULT, 1, false, Integer.MAX_VALUE, composite("watch", null), all));
            Mono.delay(Duration.ofSeconds(1)).block(); // in which a server without a pace would send it all
            DataInputStream in = new DataInputStream(socket.getInputStream());
            long read = 0;
            while (read < changes * (4L * MIB / 3)) {
                read += nextFrame(in).length;
            }
            assertThat(watches.count()).isEqualTo(1);
        }
    }

    @Test
    void answersToManyReadsGoAsFastAsTheirClientReads() throws IOException {
        put("large");
        try (Socket socket = rawClient()) {
            int asked = 30;
            for (int n = 0; n < asked; n++) {
                ByteBuf key = Unpooled.copiedBuffer("{\"key\":\"large\"}", StandardCharsets.UTF_8);
                send(
                        socket,
                        RequestResponseFrameCodec.encode(
                                ByteBufAllocator.DEFAULT, 1 + 2 * n, false, composite("kv.get", null), key));
            }
            Mono.delay(Duration.ofSeconds(1)).block(); // in which a server without a pace would cut it off
            DataInputStream in = new DataInputStream(socket.getInputStream());
            long read = 0;
            while (read < asked * (4L * MIB / 3)) {
                read += nextFrame(in).length;
            }
            assertThat(gate.connections().open()).isOne();
        }
    }

    /** RSocket keeps what it has of them, and asks for a token only when they are whole. */
    @Test
    void aClientThatBeginsRequestsAndEndsNoneIsCutOff() throws IOException {
        try (Socket socket = rawClient()) {
            byte[] answer = new byte[1];
            Mono<Integer> end = Mono.fromCallable(() -> socket.getInputStream().read(answer))
                    .onErrorReturn(-1) // reset: it was still sending
                    .subscribeOn(Schedulers.boundedElastic());
            try {
                for (int n = 0; n < 2 * UnfinishedRequests.MAX_BYTES / MIB; n++) {
                    ByteBuf data = Unpooled.wrappedBuffer(new byte[MIB]);
                    ByteBuf metadata = composite("kv.put", null);
                    send(
                            socket,
                            RequestResponseFrameCodec.encode(
                                    ByteBufAllocator.DEFAULT, 1 + 2 * n, true, metadata, data));
                }
            } catch (IOException cutOff) {
                assertThat(cutOff).isInstanceOf(SocketException.class);
            }
            assertThat(end.block(SOON)).isEqualTo(-1);
        }
    }

    @Test
    void aKeepaliveThatWouldBeABurdenIsRefused() {
        StepVerifier.create(RSocketConnector.create()
                        .keepAlive(Duration.ofMillis(99), SOON)
                        .connect(TcpClientTransport.create(
                                face.address().host(), face.address().port()))
                        .flatMap(RSocket::onClose))
                .expectErrorSatisfies(error -> assertThat(error)
                        .isInstanceOf(RejectedSetupException.class)
                        .hasMessageContaining("100 ms"))
                .verify(SOON);
    }

    private void put(String key) {
        node.propose(Commands.put(Key.of(key), ByteString.copyFrom(new byte[MIB]), Commands.always()))
                .block(SOON);
    }

    /** Set up, and never reading by itself. */
    private Socket rawClient() throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(16 << 10);
        socket.setSoTimeout((int) SOON.toMillis());
        socket.connect(
                new InetSocketAddress(face.address().host(), face.address().port()));
        send(
                socket,
                SetupFrameCodec.encode(
                        ByteBufAllocator.DEFAULT,
                        false,
                        600_000,
                        600_000,
                        COMPOSITE,
                        "application/json",
                        DefaultPayload.create("")));
        return socket;
    }

    private static void send(Socket socket, ByteBuf frame) throws IOException {
        ByteBuf whole = FrameLengthCodec.encode(ByteBufAllocator.DEFAULT, frame.readableBytes(), frame);
        socket.getOutputStream().write(ByteBufUtil.getBytes(whole));
        whole.release();
    }

    private static byte[] nextFrame(DataInputStream in) throws IOException {
        byte[] frame = new byte[in.readUnsignedByte() << 16 | in.readUnsignedShort()];
        in.readFully(frame);
        FrameType type = FrameHeaderCodec.frameType(Unpooled.wrappedBuffer(frame));
        assertThat(type).as(new String(frame, StandardCharsets.UTF_8)).isNotEqualTo(FrameType.ERROR);
        return frame;
    }

    private RSocket connect(String dataType, String metadataType) {
        return requireNonNull(RSocketConnector.create()
                .dataMimeType(dataType)
                .metadataMimeType(metadataType)
                .connect(TcpClientTransport.create(
                        face.address().host(), face.address().port()))
                .block(SOON));
    }

    private static byte[] ask(RSocket client, ByteBuf metadata, byte[] data) {
        return first(client.requestResponse(payload(metadata, data)).flux());
    }

    private static byte[] firstOf(RSocket client, ByteBuf metadata, byte[] data) {
        return first(client.requestStream(payload(metadata, data)));
    }

    private static byte[] first(Flux<Payload> answers) {
        Payload answer = requireNonNull(answers.onErrorMap(error -> new AssertionError(error.getMessage(), error))
                .blockFirst(SOON));
        byte[] bytes = ByteBufUtil.getBytes(answer.sliceData());
        answer.release();
        return bytes;
    }

    private static Payload payload(ByteBuf metadata, byte[] data) {
        return DefaultPayload.create(Unpooled.wrappedBuffer(data), metadata);
    }

    private static ByteBuf routing(String route) {
        return TaggingMetadataCodec.createRoutingMetadata(ByteBufAllocator.DEFAULT, List.of(route))
                .getContent();
    }

    private static CompositeByteBuf composite(String route, @Nullable String dataType) {
        ByteBufAllocator allocator = ByteBufAllocator.DEFAULT;
        CompositeByteBuf metadata = allocator.compositeBuffer();
        if (dataType != null) {
            CompositeMetadataCodec.encodeAndAddMetadata(
                    metadata,
                    allocator,
                    WellKnownMimeType.MESSAGE_RSOCKET_MIMETYPE,
                    MimeTypeMetadataCodec.encode(allocator, dataType));
        }
        CompositeMetadataCodec.encodeAndAddMetadata(
                metadata, allocator, WellKnownMimeType.MESSAGE_RSOCKET_ROUTING, routing(route));
        return metadata;
    }
}
