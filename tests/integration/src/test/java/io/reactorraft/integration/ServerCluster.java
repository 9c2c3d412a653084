package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Three (or more) {@link MemberProcesses} of this build, with the requests and commands that people give them. */
final class ServerCluster implements AutoCloseable {

    private static final ObjectMapper JSON = new ObjectMapper();

    /** What goes on through elections has this long, however busy the machine is. */
    static final Duration SOON = Duration.ofMinutes(2);

    private static final int AT_A_TIME = 16;

    private final Path directory;
    private final MemberProcesses members;

    private ServerCluster(Path directory, int nodes) {
        this.directory = directory;
        List<Integer> ports = FreePorts.find(2 * nodes);
        this.members =
                new MemberProcesses(directory, "integration", ports.subList(0, nodes), ports.subList(nodes, 2 * nodes));
    }

    /** A started cluster with a leader. */
    static ServerCluster start(Path directory) {
        ServerCluster cluster = new ServerCluster(directory, 3);
        try {
            cluster.ids().forEach(cluster::startNode);
            cluster.ids().forEach(cluster::awaitServing);
            cluster.awaitLeader(SOON);
            return cluster;
        } catch (Throwable failed) {
            cluster.close();
            throw failed;
        }
    }

    MemberProcesses members() {
        return members;
    }

    List<String> ids() {
        return members.ids();
    }

    ServerProcess node(String id) {
        return members.process(id);
    }

    Path dataDir(String id) {
        return members.dataDir(id);
    }

    void startNode(String id) {
        members.start(id, ServerProcess.server());
    }

    /** A member that is none of those that started the cluster, with an empty directory; it asks {@code seed}. */
    void startJoining(String id, String seed) {
        members.addJoining(id, seed);
        startNode(id);
    }

    /** Where its peers reach it. */
    String peerAddress(String id) {
        return members.peerAddress(id);
    }

    /** Starts it again as it was started first. */
    void restart(String id) {
        startNode(id);
    }

    /** Has a member that is stopped go on alone. The first try, with a wrong index, tells the right one. */
    void force(String id) {
        String refusal = "forces no new cluster";
        startForced(id, 1);
        await("refusal", SOON, () -> node(id).errLines().stream().anyMatch(line -> line.contains(refusal)));
        String line = node(id).errLines().stream()
                .filter(each -> each.contains(refusal))
                .findFirst()
                .orElseThrow();
        node(id).signal("TERM");
        node(id).awaitExit(SOON);
        startForced(id, Long.parseLong(line.replaceFirst(".*log ends at (\\d+).*", "$1")));
        awaitServing(id);
    }

    private void startForced(String id, long lastIndex) {
        members.start(id, ServerProcess.server(), List.of("--force-new-cluster", id + "@" + lastIndex));
    }

    /** What {@code status --check} has against the cluster, asked of this member. */
    String check(String id) {
        List<String> arguments =
                List.of("status", "--check", "--endpoints", uri(id, "").toString());
        try (ServerProcess process = ServerProcess.start(directory.resolve("logs"), "check", arguments)) {
            assertThat(process.awaitExit(SOON)).as(process.everything()).isEqualTo(1);
            return String.join("\n", process.errLines());
        }
    }

    void awaitServing(String id) {
        node(id).awaitOut(line -> line.startsWith("ready id=" + id + " "), Duration.ofMinutes(2));
    }

    /** The node that all who answer name as leader, once it answers itself. */
    String awaitLeader(Duration patience) {
        String[] leader = new String[1];
        await("a leader that says so itself", patience, () -> {
            for (String id : ids()) {
                JsonNode status = status(id);
                if (status != null && "leader".equals(status.path("role").asString())) {
                    leader[0] = id;
                    return true;
                }
            }
            return false;
        });
        return Objects.requireNonNull(leader[0]);
    }

    /** {@code /v1/status}, or null where the node does not answer. */
    @Nullable
    JsonNode status(String id) {
        try {
            Answer answer = get(id, "/v1/status");
            return answer.status() == 200 ? JSON.readTree(answer.body()) : null;
        } catch (IOException unreachable) {
            return null;
        }
    }

    /** An answer of a node. */
    record Answer(int status, String body, Map<String, List<String>> headers) {
        JsonNode json() {
            return JSON.readTree(body);
        }

        String header(String name) {
            return headers.getOrDefault(name.toLowerCase(java.util.Locale.ROOT), List.of(""))
                    .get(0);
        }
    }

    Answer put(String id, String key, String value, String... headers) throws IOException {
        return answer(members.send(id, "PUT", "/v1/kv/" + encoded(key), value, headers));
    }

    Answer get(String id, String path, String... headers) throws IOException {
        return answer(members.send(id, "GET", path, "", headers));
    }

    Answer read(String id, String key) throws IOException {
        return get(id, "/v1/kv/" + encoded(key));
    }

    /**
     * A write that must succeed in the end: an election on a busy machine is no failure. "Not applied" may be repeated, and
     * "outcome unknown" too, as the same value is written.
     */
    Answer putSoon(String id, String key, String value) throws IOException {
        return soon(() -> put(id, key, value));
    }

    /** A read that must succeed in the end. */
    Answer readSoon(String id, String key) throws IOException {
        return soon(() -> read(id, key));
    }

    private static Answer soon(Request request) throws IOException {
        long end = System.nanoTime() + SOON.toNanos();
        while (true) {
            try {
                Answer answer = request.send();
                boolean notNow = answer.status() == 503 || answer.status() == 504;
                if (!notNow) {
                    return answer;
                }
                if (System.nanoTime() > end) {
                    throw new TooSlow("for " + SOON + " no other answer than " + answer);
                }
            } catch (IOException broken) { // a connection that was kept, and whose process was started anew
                if (System.nanoTime() > end) {
                    throw broken;
                }
            }
            ServerProcess.pause();
        }
    }

    /** Does it with each of them, several at a time. */
    static void eachOf(Collection<String> keys, Deed deed) {
        try {
            Flux.fromIterable(keys)
                    .flatMap(
                            key -> Mono.fromCallable(() -> {
                                        deed.with(key);
                                        return key;
                                    })
                                    .subscribeOn(Schedulers.boundedElastic()),
                            AT_A_TIME)
                    .blockLast(); // each of them is bounded
        } catch (RuntimeException failed) {
            if (Exceptions.unwrap(failed) instanceof AssertionError wrong) {
                throw wrong;
            }
            throw failed;
        }
    }

    /** What is done with a key. */
    interface Deed {
        void with(String key) throws IOException;
    }

    /**
     * A command as a person gives it, and gives again where it was not done or may not have been (exit codes 5 and 6); its
     * output, once it exits with 0.
     */
    String command(String asked, String... command) {
        List<String> arguments = new ArrayList<>(List.of(command));
        arguments.addAll(List.of("--endpoints", uri(asked, "").toString(), "--timeout", "30s"));
        long end = System.nanoTime() + SOON.toNanos();
        while (true) {
            try (ServerProcess process = ServerProcess.start(directory.resolve("logs"), "command", arguments)) {
                int code = process.awaitExit(SOON);
                if (code != 5 && code != 6) {
                    assertThat(code).as(process.everything()).isZero();
                    return String.join("\n", process.outLines());
                }
                if (System.nanoTime() > end) {
                    throw new TooSlow("for " + SOON + " not done: " + process.everything());
                }
            }
        }
    }

    private interface Request {
        Answer send() throws IOException;
    }

    URI uri(String id, String path) {
        return members.uri(id, path);
    }

    HttpClient http() {
        return members.http();
    }

    static Answer answer(HttpResponse<String> response) {
        return new Answer(
                response.statusCode(), response.body(), response.headers().map());
    }

    static String encoded(String key) {
        return URLEncoder.encode(key, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** Looks again until it is so. */
    void await(String what, Duration patience, BooleanSupplier reached) {
        members.await(what, patience, reached);
    }

    static List<String> keys(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + "/" + i).toList();
    }

    @Override
    public void close() {
        members.close();
    }
}
