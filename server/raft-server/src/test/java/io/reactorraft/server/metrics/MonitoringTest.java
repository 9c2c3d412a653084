package io.reactorraft.server.metrics;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.reactorraft.Member;
import io.reactorraft.rsocket.TlsFiles;
import io.reactorraft.server.Tools;
import io.reactorraft.server.access.SecurityFiles;
import io.reactorraft.server.cli.CommandLineInterface;
import io.reactorraft.server.member.Server;
import io.reactorraft.server.member.ServerConfig;
import io.reactorraft.spi.internal.HostPort;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The alert rules and the dashboard of {@code server/raft-server/monitoring}, tried on what a real cluster shows. */
@Tag("campaign")
class MonitoringTest {

    private static final Duration SOON = Duration.ofMinutes(2);
    private static final String JOB = "prod";
    private static final int MIB = 1 << 20;

    /** A meter in an expression, and what its labels must be. */
    private static final Pattern SELECTOR = Pattern.compile("\\b((?:raft|jvm|process)_[a-z_]+)(\\{([^}]*)})?");

    private static final Pattern LABEL = Pattern.compile("([a-z]+)(=~?)\"([^\"]*)\"");
    private static final Pattern GROUPING = Pattern.compile("\\b(?:by|on) \\(([^)]*)\\)");

    /** Those that Prometheus itself adds. */
    private static final Set<String> OF_PROMETHEUS = Set.of("job", "namespace", "instance");

    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    @TempDir
    static Path directory;

    private static final List<Server> SERVERS = new ArrayList<>();
    private static List<HostPort> addresses = List.of();

    @BeforeAll
    static void startAndUse() {
        List<Integer> ports = FreePorts.find(2);
        List<Member> members = List.of(
                Member.voter("n1", "127.0.0.1:" + ports.get(0)), Member.voter("n2", "127.0.0.1:" + ports.get(1)));
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        String[] certs = {
            "certs", "--out", directory.resolve("certs").toString(), "n1=127.0.0.1:7001", "n2=127.0.0.1:7002"
        };
        assertThat(CommandLineInterface.run(certs, Map.of(), nowhere, nowhere)).isZero();
        members.forEach(member -> SERVERS.add(server(member, members)));
        addresses = requireNonNull(Flux.fromIterable(SERVERS)
                .flatMapSequential(Server::start)
                .map(Server.Ready::http)
                .collectList()
                .block(SOON));
        until("the quota is set", () -> put("/v1/settings", "{\"quota\":" + MIB + "}") == 200);
        until("the store is full", () -> put("/v1/kv/" + System.nanoTime(), "x".repeat(MIB / 3)) == 507);
    }

    @AfterAll
    static void stop() {
        Mono.when(SERVERS.stream().map(Server::stop).toList()).block(SOON);
    }

    /** Those of a follower that are missing are its leader's, and the other way round. */
    @Test
    void everyExpressionAsksForMetersAndLabelsThatMembersShow() {
        List<String> expressions = Stream.concat(
                        MonitoringFiles.alerts().stream().map(MonitoringFiles.Alert::expression),
                        MonitoringFiles.queries(JOB).stream())
                .toList();
        Set<String> selectors = new TreeSet<>();
        Set<String> labels = new TreeSet<>();
        for (String expression : expressions) {
            SELECTOR.matcher(expression).results().forEach(found -> selectors.add(found.group()));
            GROUPING.matcher(expression)
                    .results()
                    .forEach(found -> labels.addAll(List.of(found.group(1).split(", "))));
        }
        assertThat(selectors).hasSizeGreaterThan(40);
        labels.removeAll(OF_PROMETHEUS);
        assertThat(labels).contains("group", "peer", "le");
        until("all meters are shown", () -> {
            use();
            String shown = addresses.stream()
                    .map(address -> get("http://" + address + "/metrics"))
                    .collect(Collectors.joining("\n"));
            selectors.removeIf(selector -> shown.lines().anyMatch(line -> matches(selector, line)));
            labels.removeIf(label -> shown.contains("," + label + "=\"") || shown.contains("{" + label + "=\""));
            return selectors.isEmpty() && labels.isEmpty() ? "" : selectors + " and the labels " + labels;
        });
    }

    private static boolean matches(String selector, String line) {
        Matcher parts = SELECTOR.matcher(selector);
        assertThat(parts.matches()).isTrue();
        if (!line.startsWith(parts.group(1) + "{") && !line.startsWith(parts.group(1) + " ")) {
            return false;
        }
        return LABEL.matcher(parts.group(3) == null ? "" : parts.group(3))
                .results()
                .filter(label -> !OF_PROMETHEUS.contains(label.group(1)))
                .allMatch(label -> {
                    String value = label.group(2).equals("=") ? Pattern.quote(label.group(3)) : label.group(3);
                    return Pattern.compile("[{,]" + label.group(1) + "=\"(" + value + ")\"")
                            .matcher(line)
                            .find();
                });
    }

    @Test
    void prometheusEvaluatesEveryRuleAndEveryPanelHasData() throws IOException {
        assumeTrue(Tools.has("prometheus"), "Prometheus is not installed");
        String address = "127.0.0.1:" + FreePorts.find(1).get(0);
        Process prometheus = new ProcessBuilder(
                        "prometheus",
                        "--config.file=" + configuration(),
                        "--storage.tsdb.path=" + directory.resolve("prometheus"),
                        "--web.listen-address=" + address,
                        "--log.level=error")
                .inheritIO()
                .start();
        try {
            List<String> queries = new ArrayList<>(MonitoringFiles.queries(JOB));
            until("all panels have data", () -> {
                use();
                queries.removeIf(query -> hasData(address, query));
                return String.join("\n", queries);
            });
            until("all rules are evaluated", () -> {
                List<String> unsound = new ArrayList<>();
                json("http://" + address + "/api/v1/rules")
                        .path("data")
                        .path("groups")
                        .forEach(group -> group.path("rules").forEach(rule -> {
                            if (!rule.path("health").asString().equals("ok")) {
                                unsound.add(rule.toString());
                            }
                        }));
                return String.join("\n", unsound);
            });
        } finally {
            prometheus.destroy();
            prometheus.onExit().join();
        }
    }

    private static Path configuration() throws IOException {
        String targets = addresses.stream().map(address -> "'" + address + "'").collect(Collectors.joining(", "));
        return Files.writeString(
                directory.resolve("prometheus.yaml"),
                String.join(
                        "\n",
                        "global: {scrape_interval: 1s, evaluation_interval: 1s}",
                        "rule_files: ['"
                                + MonitoringFiles.ALERTS.toAbsolutePath().normalize() + "']",
                        "scrape_configs: [{job_name: " + JOB + ", static_configs: [{targets: [" + targets + "]}]}]"));
    }

    /** A number: what was divided by nothing is none. */
    private static boolean hasData(String address, String query) {
        JsonNode answer =
                json("http://" + address + "/api/v1/query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8));
        assertThat(answer.path("errorType").asString())
                .as(query + ": " + answer)
                .isNotEqualTo("bad_data");
        for (JsonNode result : answer.path("data").path("result")) {
            if (!result.path("value").path(1).asString().equals("NaN")) {
                return true;
            }
        }
        return false;
    }

    /** So that there is something to measure. */
    private static void use() {
        put("/v1/kv/a", "1");
        get("http://" + addresses.get(0) + "/v1/kv/a");
    }

    private interface Attempt {
        /** What is missing; empty: nothing. */
        String missing();
    }

    private static void until(String what, BooleanSupplier attempt) {
        until(what, () -> attempt.getAsBoolean() ? "" : "not yet");
    }

    private static void until(String what, Attempt attempt) {
        long end = System.nanoTime() + SOON.toNanos();
        String missing = attempt.missing();
        while (!missing.isEmpty()) {
            assertThat(System.nanoTime()).as(what + ": " + missing).isLessThan(end);
            LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
            missing = attempt.missing();
        }
    }

    private static int put(String path, String body) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + addresses.get(0) + path))
                .header("Content-Type", "application/json")
                .PUT(HttpRequest.BodyPublishers.ofString(body))
                .build();
        return send(request).statusCode();
    }

    /** The body; empty where nobody listens yet. */
    private static String get(String url) {
        try {
            return send(HttpRequest.newBuilder(URI.create(url)).build()).body();
        } catch (CompletionException notYet) {
            return "";
        }
    }

    private static JsonNode json(String url) {
        try {
            return new ObjectMapper().readTree(get(url));
        } catch (JacksonException notYet) {
            return new ObjectMapper().createObjectNode();
        }
    }

    private static HttpResponse<String> send(HttpRequest request) {
        return CLIENT.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
    }

    private static Server server(Member self, List<Member> members) {
        Path own = directory.resolve("certs").resolve(self.id());
        TlsFiles files = new TlsFiles(own.resolve("cert.pem"), own.resolve("key.pem"), own.resolve("ca.pem"));
        SecurityFiles security = new SecurityFiles(files, null, null, Set.of());
        return new Server(
                new ServerConfig(
                        self.id(),
                        directory.resolve(self.id()),
                        "metrics",
                        HostPort.parse(self.address()),
                        null,
                        new HostPort("127.0.0.1", 0),
                        null,
                        members,
                        new ServerConfig.Timing(Duration.ofMillis(50), Duration.ofSeconds(1), Duration.ofSeconds(10)),
                        new ServerConfig.Ports(null, null, null, Set.of(), security),
                        ServerConfig.Snapshots.DEFAULTS,
                        ServerConfig.Sync.BATCH,
                        ServerConfig.Join.NONE,
                        null,
                        0,
                        true),
                "test");
    }
}
