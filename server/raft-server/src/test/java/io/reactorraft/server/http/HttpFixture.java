package io.reactorraft.server.http;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.reactorraft.coordination.internal.serving.ClientSessions;
import io.reactorraft.server.access.Access;
import io.reactorraft.server.access.SecurityFiles;
import io.reactorraft.server.api.ConnectionLimit;
import io.reactorraft.server.api.Replica;
import io.reactorraft.server.api.RequestGate;
import io.reactorraft.server.member.FakeNode;
import io.reactorraft.server.metrics.ServerMetrics;
import io.reactorraft.server.store.ClientBytes;
import io.reactorraft.server.store.KeyValueStore;
import io.reactorraft.server.store.Watches;
import io.reactorraft.spi.internal.HostPort;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.netty.http.client.HttpClient;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** A real server on a free port around a {@link FakeNode}, and a real client. */
public final class HttpFixture implements AutoCloseable {

    public static final Duration SOON = Duration.ofSeconds(60);
    private static final ObjectMapper JSON = new ObjectMapper();

    final KeyValueStore store = new KeyValueStore();
    public final FakeNode node = new FakeNode(store);
    public final ClientSessions sessions = node.clientSessions();
    final Scheduler watchThread = Schedulers.newSingle("test-watch", true);
    final Watches watches;
    final ServerMetrics metrics = new ServerMetrics("1.2.3", "test");
    final RequestGate gate;
    final Access access;
    public final HttpApi api;

    public HttpFixture() {
        this(SOON, HttpSettings.Limits.DEFAULTS);
    }

    HttpFixture(Duration requestTimeout, HttpSettings.Limits limits) {
        this(requestTimeout, limits, new RequestGate());
    }

    /** With room for so many connections. */
    HttpFixture(int connections) {
        this(SOON, HttpSettings.Limits.DEFAULTS, gate(connections, ClientBytes.ofProcess()));
    }

    /** With so much memory for clients. */
    HttpFixture(ClientBytes clients) {
        this(SOON, HttpSettings.Limits.DEFAULTS, gate(100, clients));
    }

    private static RequestGate gate(int connections, ClientBytes clients) {
        return new RequestGate(new ConnectionLimit(connections, "all places are taken"), clients);
    }

    /** Behind these files. */
    public HttpFixture(SecurityFiles security) {
        this(SOON, HttpSettings.Limits.DEFAULTS, new RequestGate(), security);
    }

    private HttpFixture(Duration requestTimeout, HttpSettings.Limits limits, RequestGate gate) {
        this(requestTimeout, limits, gate, SecurityFiles.NONE);
    }

    private HttpFixture(Duration requestTimeout, HttpSettings.Limits limits, RequestGate gate, SecurityFiles security) {
        access = new Access(security, metrics.security(), Duration.ofMillis(100));
        access.ready().block(SOON);
        this.gate = gate;
        watches = new Watches(store, watchThread, gate.clients());
        HttpSettings settings = new HttpSettings(
                new HostPort("127.0.0.1", 0), Set.of("db.example.org.", "proxy:80"), requestTimeout, limits);
        api = requireNonNull(
                HttpApi.open(settings, gate, "1.2.3", metrics, access).block(SOON));
    }

    /** Lets requests in. */
    public HttpFixture running() {
        behind();
        gate.caughtUp();
        return this;
    }

    /** The same, while the node still gets what the group has. */
    public HttpFixture behind() {
        Replica replica = new Replica(node, store, watches, sessions, "test");
        metrics.show(replica);
        gate.open(replica);
        return this;
    }

    HttpClient client() {
        return HttpClient.newConnection().baseUrl("http://" + api.address()).responseTimeout(SOON);
    }

    public Response get(String path, String... headers) {
        return send("GET", path, "", headers);
    }

    public Response put(String path, String body, String... headers) {
        return send("PUT", path, body, headers);
    }

    public Response delete(String path, String... headers) {
        return send("DELETE", path, "", headers);
    }

    public Response send(String method, String path, String body, String... headers) {
        return requireNonNull(exchange(method, path, body, headers).block(SOON));
    }

    public Mono<Response> exchange(String method, String path, String body, String... headers) {
        HttpClient.RequestSender request = client().headers(all -> {
                    for (int i = 0; i < headers.length; i += 2) {
                        if (headers[i].equalsIgnoreCase("host")) {
                            all.set(headers[i], headers[i + 1]);
                        } else {
                            all.add(headers[i], headers[i + 1]);
                        }
                    }
                })
                .request(HttpMethod.valueOf(method))
                .uri(path);
        HttpClient.ResponseReceiver<?> response = body.isEmpty()
                ? request
                : request.send(Mono.fromSupplier(() -> Unpooled.copiedBuffer(body, StandardCharsets.UTF_8)));
        return response.responseSingle((head, content) -> content.asByteArray()
                .defaultIfEmpty(new byte[0])
                .map(bytes -> new Response(head.status().code(), head.responseHeaders(), bytes)));
    }

    /**
     * The answer of a request that came as far as the node: one whose time was over before, on a machine that stood still
     * in the meantime, is made again.
     *
     * @param asked whether the node was asked
     */
    static Response reaching(AtomicBoolean asked, Supplier<Response> request) {
        for (int attempt = 0; attempt < 20; attempt++) {
            asked.set(false);
            Response response = request.get();
            if (asked.get()) {
                return response;
            }
        }
        throw new AssertionError("the node was never asked");
    }

    /** Never completes, and tells that it was subscribed to. */
    static <T> Mono<T> neverTelling(AtomicBoolean asked) {
        return Mono.<T>never().doOnSubscribe(subscription -> asked.set(true));
    }

    @Override
    public void close() {
        api.close().block(SOON);
        node.stop().block(SOON);
        access.close();
        watches.close();
        metrics.close();
        watchThread.dispose();
    }

    /** What came back. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Response(int status, HttpHeaders headers, byte[] bytes) {

        public String body() {
            return new String(bytes, StandardCharsets.UTF_8);
        }

        String header(String name) {
            return headers.get(name, "");
        }

        JsonNode json() {
            try {
                return JSON.readTree(bytes);
            } catch (JacksonException garbled) {
                throw new AssertionError("not JSON: " + body(), garbled);
            }
        }

        /** Checks the whole shape of a problem. */
        JsonNode isProblem(int expectedStatus, String type, String applied) {
            assertThat(status).as(body()).isEqualTo(expectedStatus);
            assertThat(header("content-type")).isEqualTo("application/problem+json");
            assertThat(header("content-length")).isEqualTo(Integer.toString(bytes.length));
            JsonNode problem = json();
            assertThat(problem.path("type").asString()).isEqualTo("urn:reactor-raft:problem:" + type);
            assertThat(problem.path("status").asInt()).isEqualTo(expectedStatus);
            assertThat(problem.path("title").asString()).isNotBlank();
            assertThat(problem.path("detail").asString()).isNotBlank();
            assertThat(problem.path("applied").asString()).isEqualTo(applied);
            return problem;
        }
    }
}
