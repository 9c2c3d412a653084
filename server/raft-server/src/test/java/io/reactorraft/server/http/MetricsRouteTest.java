package io.reactorraft.server.http;

import static io.reactorraft.server.http.HttpFixture.SOON;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Peer;
import io.reactorraft.Role;
import io.reactorraft.harness.Generated;
import io.reactorraft.server.http.HttpFixture.Response;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.internal.HostPort;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MetricsRouteTest {

    private static final Path PAGE = Path.of("../docs/operating/metrics.md");

    /** What the log records under no group, as all groups share it. */
    private static final Set<Metric> SHARED =
            Set.of(Metric.LOG_BYTES, Metric.LOG_SYNC_DURATION, Metric.LOG_READ_BACK_DURATION);

    @Test
    void everythingIsCalledWhatOperatorsRelyOn() {
        try (HttpFixture http = new HttpFixture().running()) {
            for (Metric metric : Metric.values()) {
                boolean ofAPeer = metric.name().startsWith("PEER_");
                boolean ofAllGroups = SHARED.contains(metric);
                http.metrics.node().record(metric, ofAllGroups ? "" : "default", ofAPeer ? "n2" : null, 3);
            }
            http.put("/v1/kv/a", "1");
            http.get("/v1/kv/none");
            Response metrics = http.get("/metrics");
            assertThat(metrics.header("content-type")).isEqualTo("text/plain; version=0.0.4; charset=utf-8");
            assertThat(metrics.body().lines())
                    .contains(
                            "raft_info{group=\"default\",version=\"1.2.3\"} 1.0",
                            "raft_role{group=\"default\",role=\"leader\"} 1.0",
                            "raft_role{group=\"default\",role=\"follower\"} 0.0",
                            "raft_term{group=\"default\"} 3.0",
                            "raft_has_leader{group=\"default\"} 3.0",
                            "raft_leader_changes_total{group=\"default\"} 3.0",
                            "raft_commit_index{group=\"default\"} 3.0",
                            "raft_applied_index{group=\"default\"} 3.0",
                            "raft_failure_tolerance{group=\"default\"} 0.0",
                            "raft_alarm{group=\"default\",kind=\"divergence\"} 0.0",
                            "raft_alarm{group=\"default\",kind=\"subscriber-blocks\"} 0.0",
                            "raft_alarm{group=\"default\",kind=\"two-groups\"} 0.0",
                            "raft_backup_stalled_total{group=\"default\"} 0.0",
                            "raft_proposals_applied_total{group=\"default\"} 3.0",
                            "raft_proposals_refused_total{group=\"default\"} 3.0",
                            "raft_proposals_unknown_total{group=\"default\"} 3.0",
                            "raft_proposals_pending{group=\"default\"} 3.0",
                            "raft_inbox_dropped_total{group=\"default\"} 3.0",
                            "raft_proposal_duration_seconds_count{group=\"default\"} 1",
                            "raft_read_duration_seconds_count{group=\"default\"} 1",
                            "raft_apply_duration_seconds_count{group=\"default\"} 1",
                            "raft_log_sync_duration_seconds_count{group=\"default\"} 1",
                            "raft_log_bytes{group=\"default\"} 3.0",
                            "raft_watchers{group=\"default\"} 0.0",
                            "raft_kv_bytes{group=\"default\"} 66.0",
                            "raft_kv_quota_bytes{group=\"default\"} 2.68435456E8",
                            "raft_kv_remembered{group=\"default\"} 0.0",
                            "raft_kv_remembered_limit{group=\"default\"} 2796202.0",
                            "raft_kv_compacted_revision{group=\"default\"} 0.0",
                            "raft_http_request_duration_seconds_count{group=\"default\",route=\"/v1/kv/{key}\",status=\"200\"} 1",
                            "raft_http_request_duration_seconds_count{group=\"default\",route=\"/v1/kv/{key}\",status=\"404\"} 1",
                            "raft_peer_up{group=\"default\",peer=\"n2\"} 0.0",
                            "raft_peer_lag{group=\"default\",peer=\"n2\"} 5.0",
                            "raft_peer_dropped_appends_total{group=\"default\",peer=\"n2\"} 3.0",
                            "raft_peer_dropped_control_total{group=\"default\",peer=\"n2\"} 3.0",
                            "raft_peer_round_trip_seconds_count{group=\"default\",peer=\"n2\"} 1",
                            "raft_alarm{group=\"default\",kind=\"disk-stalled\"} 3.0");
            assertThat(metrics.body()).contains("jvm_memory_used_bytes{").contains("process_uptime_seconds ");
        }
    }

    /** Beside the node's own meters, which another test compares with the page. */
    @Test
    void thePageHasEveryMeterThatTheServerAdds() {
        Set<String> ofNodes = Stream.of(Metric.values())
                .map(metric -> "raft_" + metric.name().toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
        try (HttpFixture http = new HttpFixture().running()) {
            Stream.of(Metric.values())
                    .forEach(metric -> http.metrics
                            .node()
                            .record(metric, "default", metric.name().startsWith("PEER_") ? "n2" : null, 1));
            http.metrics.security().expires("http", Instant.now());
            http.get("/v1/kv/none");
            String scraped = http.get("/metrics").body();
            Stream<List<String>> rows = found("(?m)^(raft_[a-z_]+)", scraped)
                    .map(name -> name.replaceFirst("_(bucket|count|sum|max)$", ""))
                    .filter(name -> !ofNodes.contains(name.replaceFirst("_(total|seconds)$", "")))
                    .distinct()
                    .sorted()
                    .map(name -> row(name, scraped));
            Stream<List<String>> header = Stream.of(List.of("name", "tags", "meaning"));

            Generated.table(PAGE, "server", Stream.concat(header, rows).toList());
        }
    }

    private static List<String> row(String meter, String scraped) {
        String tags = found("(?m)^" + meter + "(?:_count)?(\\{.*)", scraped)
                .flatMap(sample -> found("[{,](\\w+)=", sample))
                .filter(tag -> !tag.equals("group"))
                .distinct()
                .map(tag -> "`" + tag + "`")
                .collect(Collectors.joining(", "));
        String description = found("# HELP " + meter + " (\\S.*)", scraped)
                .findFirst()
                .orElseThrow(() -> new AssertionError(meter + " needs a description"));
        return List.of("`" + meter + "`", tags, description);
    }

    private static Stream<String> found(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results().map(match -> match.group(1));
    }

    @Test
    void whatIsCountedBeginsAtZeroSoThatTheFirstFailureIsAnIncrease() {
        try (HttpFixture http = new HttpFixture().running()) {
            assertThat(http.get("/metrics").body().lines())
                    .contains(
                            "raft_proposals_unknown_total{group=\"default\"} 0.0",
                            "raft_inbox_dropped_total{group=\"default\"} 0.0",
                            "raft_snapshot_save_failures_total{group=\"default\"} 0.0",
                            "raft_snapshot_send_failures_total{group=\"default\",peer=\"n2\"} 0.0",
                            "raft_snapshot_receive_failures_total{group=\"default\"} 0.0",
                            "raft_peer_dropped_appends_total{group=\"default\",peer=\"n2\"} 0.0",
                            "raft_peer_dropped_control_total{group=\"default\",peer=\"n2\"} 0.0",
                            "raft_peer_dropped_snapshots_total{group=\"default\",peer=\"n2\"} 0.0");
        }
    }

    @Test
    void aPeerThatIsNoMemberAnyMoreIsNotDown() {
        try (HttpFixture http = new HttpFixture().running()) {
            http.metrics.node().record(Metric.PEER_UP, "default", "n3", 0);
            http.metrics.node().record(Metric.PEER_CLOCK_SKEW, "default", "n3", 70);
            http.node.contact(new Peer.Contact(true, Instant.EPOCH, null, null, null, Duration.ofMillis(-7)));
            assertThat(http.get("/metrics").body())
                    .contains("raft_peer_clock_skew_seconds{group=\"default\",peer=\"n2\"} -0.007")
                    .contains("raft_peer_up{group=\"default\",peer=\"n2\"}")
                    .doesNotContain("peer=\"n3\"");
        }
    }

    @Test
    void whoDoesNotLeadDoesNotGuess() {
        try (HttpFixture http = new HttpFixture().running()) {
            assertThat(http.get("/metrics").body()).contains("raft_peer_lag{");
            http.node.leadership(4, Role.FOLLOWER, "n2");
            assertThat(http.get("/metrics").body())
                    .doesNotContain("raft_peer_lag{")
                    .doesNotContain("raft_failure_tolerance{");
        }
    }

    @Test
    void aPortOfTheirOwnHasProbesAndMetricsOnlyForWhoeverAsks() {
        try (HttpFixture http = new HttpFixture()) {
            HttpSettings settings = new HttpSettings(new HostPort("127.0.0.1", 0), Set.of(), Duration.ofSeconds(5));
            HttpApi own = requireNonNull(
                    HttpApi.openMetrics(settings, http.gate, http.metrics).block(SOON));
            try {
                assertThat(status(own, "/metrics"))
                        .as("before the log is recovered")
                        .isEqualTo(200);
                assertThat(status(own, "/livez")).isEqualTo(200);
                assertThat(status(own, "/readyz")).isEqualTo(503);
                assertThat(status(own, "/v1/status")).isEqualTo(404);
            } finally {
                own.close().block(SOON);
            }
        }
    }

    private static int status(HttpApi api, String path) {
        return requireNonNull(reactor.netty.http.client.HttpClient.newConnection()
                .baseUrl("http://" + api.address())
                .headers(all -> all.set("Host", "node-7.monitoring.example"))
                .get()
                .uri(path)
                .response()
                .map(head -> head.status().code())
                .block(SOON));
    }
}
