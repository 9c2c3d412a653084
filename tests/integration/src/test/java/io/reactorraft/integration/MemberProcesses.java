package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.launcher.Serve;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The members n1, n2, … of one cluster on loopback, each run by the server build that its start names, and the client that asks them. */
final class MemberProcesses implements AutoCloseable {

    private static final ObjectMapper JSON = new ObjectMapper();

    /** Longer than the request timeout of a server, so that only a request that hangs runs into it. */
    private static final Duration HANGS = Duration.ofMinutes(2);

    private final Path directory;
    private final String clusterId;
    private final List<String> founders = new ArrayList<>();
    private final Map<String, Serve> places = new ConcurrentHashMap<>();
    private final Map<String, String> seeds = new HashMap<>();
    private final Map<String, ServerProcess> processes = new LinkedHashMap<>();
    private final List<ServerProcess> started = new ArrayList<>();
    private volatile boolean isAwaitingStart;
    private volatile Client client =
            new Client("http", HttpClient.newBuilder().connectTimeout(HANGS).build(), List.of());

    /**
     * How members are asked.
     *
     * @param headers that go with each request of {@link #send}
     */
    private record Client(String scheme, HttpClient http, List<String> headers) {}

    MemberProcesses(Path directory, String clusterId, List<Integer> peerPorts, List<Integer> httpPorts) {
        this.directory = directory;
        this.clusterId = clusterId;
        for (int i = 0; i < peerPorts.size(); i++) {
            founders.add("n" + (i + 1));
            place(founders.get(i), peerPorts.get(i), httpPorts.get(i));
        }
    }

    private void place(String id, int peerPort, int httpPort) {
        places.put(id, new Serve(clusterId, id, dataDir(id), "127.0.0.1:" + peerPort, "127.0.0.1:" + httpPort));
    }

    private Serve placeOf(String id) {
        return Objects.requireNonNull(places.get(id), id);
    }

    /** The members that found the cluster. */
    List<String> ids() {
        return List.copyOf(founders);
    }

    /** Gives a further member its ports. Each start of that member asks {@code seed} to be let in. */
    void addJoining(String id, String seed) {
        List<Integer> ports = FreePorts.find(2);
        place(id, ports.get(0), ports.get(1));
        seeds.put(id, seed);
    }

    /** Where its peers reach the member. */
    String peerAddress(String id) {
        return placeOf(id).peerAddress();
    }

    /** The value of {@code --initial-cluster}. */
    String initialCluster() {
        return founders.stream().map(id -> id + "=" + peerAddress(id)).collect(Collectors.joining(","));
    }

    /** Runs {@code server} on the member's directory, with the same flags whatever build it is. */
    void start(String id, List<String> server) {
        start(id, server, List.of());
    }

    /** The same with further flags. */
    void start(String id, List<String> server, List<String> flags) {
        String seed = seeds.get(id);
        List<String> all = new ArrayList<>(
                seed == null ? List.of("--initial-cluster", initialCluster()) : List.of("--join", peerAddress(seed)));
        all.addAll(flags);
        processes.put(
                id, ServerProcess.run(directory.resolve("logs"), id, placeOf(id).command(server, all)));
        started.add(process(id));
    }

    /** An alarm ends with its process, but the log keeps it. */
    void assertNoStateHasDiffered() {
        assertThat(started).flatMap(ServerProcess::differences).isEmpty();
    }

    /** From now on requests are made over TLS, with this token. */
    void secure(SSLContext tls, String token) {
        client = new Client(
                "https",
                HttpClient.newBuilder().connectTimeout(HANGS).sslContext(tls).build(),
                List.of("Authorization", "Bearer " + token));
    }

    /** From now on requests show this token. */
    void showToken(String token) {
        client = new Client(client.scheme, client.http, List.of("Authorization", "Bearer " + token));
    }

    Path dataDir(String id) {
        return directory.resolve(id);
    }

    /** Waits until the member has read its log and knows a leader. */
    void awaitReady(String id) {
        isAwaitingStart = true;
        await(id + " ready", () -> {
            assertThat(process(id).alive()).as(process(id)::everything).isTrue();
            try {
                return send(id, "GET", "/readyz", "").statusCode() == 200;
            } catch (IOException notYet) {
                return false;
            }
        });
        isAwaitingStart = false;
    }

    boolean isAwaitingStart() {
        return isAwaitingStart;
    }

    /** Ends the member as an operator does, and expects exit code 0. */
    void stop(String id) {
        process(id).signal("TERM");
        assertThat(process(id).awaitExit(ServerCluster.SOON))
                .as(process(id).everything())
                .isZero();
    }

    ServerProcess process(String id) {
        return Objects.requireNonNull(processes.get(id));
    }

    HttpResponse<String> send(String id, String method, String path, String body, String... headers)
            throws IOException {
        Client now = client;
        HttpRequest.Builder request = HttpRequest.newBuilder(uri(now.scheme, id, path))
                .timeout(HANGS)
                .method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
        List<String> all = new ArrayList<>(now.headers);
        all.addAll(List.of(headers));
        try {
            return now.http.send(
                    all.isEmpty()
                            ? request.build()
                            : request.headers(all.toArray(String[]::new)).build(),
                    BodyHandlers.ofString());
        } catch (InterruptedException interrupted) {
            throw new AssertionError(interrupted);
        }
    }

    /** The answer to a request that must succeed, tried again while the server says that trying again helps. */
    JsonNode json(String id, String method, String path, String body, String... headers) {
        JsonNode[] answer = new JsonNode[1];
        await(method + " " + path + " on " + id, () -> {
            try {
                HttpResponse<String> response = send(id, method, path, body, headers);
                if (response.statusCode() == 503 || response.statusCode() == 504) {
                    return false;
                }
                assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
                answer[0] = JSON.readTree(response.body());
                return true;
            } catch (IOException unreachable) {
                return false;
            }
        });
        return Objects.requireNonNull(answer[0]);
    }

    JsonNode get(String id, String path) {
        return json(id, "GET", path, "");
    }

    /** Hands leadership over to this member. */
    void awaitLeading(String id) {
        await(id + " leading", () -> {
            if ("leader".equals(get(id, "/v1/status").path("role").asString())) {
                return true;
            }
            transferTo(id);
            return false;
        });
    }

    /** Asks for a hand-over, which may fail while members come and go. */
    void transferTo(String id) {
        try {
            send(id, "POST", "/v1/leadership/transfer", "{\"to\":\"" + id + "\"}", "Content-Type", "application/json");
        } catch (IOException unreachable) {
            // the caller looks at who leads, and asks again
        }
    }

    URI uri(String id, String path) {
        return uri(client.scheme, id, path);
    }

    private URI uri(String scheme, String id, String path) {
        return URI.create(scheme + "://" + placeOf(id).httpAddress() + path);
    }

    HttpClient http() {
        return client.http;
    }

    static JsonNode read(Path file) {
        return JSON.readTree(file.toFile());
    }

    void await(String what, BooleanSupplier reached) {
        await(what, ServerCluster.SOON, reached);
    }

    void await(String what, Duration patience, BooleanSupplier reached) {
        TooSlow.await(what, patience, processes.values(), reached);
    }

    @Override
    public void close() {
        processes.values().forEach(ServerProcess::close);
    }
}
