package io.reactorraft.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.spi.Metric;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What the page on metrics says about the server. */
class MetricsPageTest {

    @Test
    void everyMetricIsShownUnderTheNameThatThePageHasForIt() {
        try (ServerMetrics metrics = new ServerMetrics("test", "test")) {
            for (Metric metric : Metric.values()) {
                metrics.node().record(metric, "default", null, 1);
            }
            List<String> lines = metrics.scrape().lines().toList();
            Set<Metric> ofMembers = EnumSet.of(Metric.PEER_LAG, Metric.PEER_UP, Metric.PEER_CLOCK_SKEW);
            for (Metric metric : EnumSet.complementOf(EnumSet.copyOf(ofMembers))) { // the rules ask for those
                String name = "raft_" + metric.name().toLowerCase(Locale.ROOT)
                        + switch (metric.kind()) {
                            case COUNTER -> "_total";
                            case TIMER -> "_seconds_count";
                            case GAUGE -> "";
                        };
                assertThat(lines).as(name).anyMatch(line -> line.startsWith(name + "{"));
            }
        }
    }

    @Test
    void theTimersOfTheNodeAndOfHttpHaveTheSameBuckets() {
        try (ServerMetrics metrics = new ServerMetrics("test", "test")) {
            metrics.node().record(Metric.LOG_SYNC_DURATION, "", null, 1);
            metrics.answered("/v1/kv", 200, 1);

            for (String timer : List.of("raft_log_sync_duration", "raft_http_request_duration")) {
                assertThat(metrics.scrape().lines().filter(line -> line.startsWith(timer + "_seconds_bucket")))
                        .map(line -> line.replaceAll(".*le=\"(.*)\".*", "$1"))
                        .containsExactly(
                                "5.0E-4 0.001 0.002 0.005 0.01 0.025 0.05 0.1 0.25 1.0 5.0 10.0 +Inf".split(" "));
            }
        }
    }

    @Test
    void theDroppedMessagesOfAllPeersAreOneSum() {
        try (ServerMetrics metrics = new ServerMetrics("test", "test")) {
            metrics.node().record(Metric.INBOX_DROPPED, "default", "n2", 1);
            metrics.node().record(Metric.INBOX_DROPPED, "default", "n3", 2);

            assertThat(metrics.scrape().lines().filter(line -> line.startsWith("raft_inbox_dropped")))
                    .containsExactly("raft_inbox_dropped_total{group=\"default\"} 3.0");
        }
    }

    @Test
    void theNameOfTheClusterIsShownAsPrometheusReadsIt() {
        try (ServerMetrics metrics = new ServerMetrics("test", "a \"b\" \\ c")) {
            assertThat(metrics.scrape())
                    .contains("raft_cluster_info{cluster_id=\"a \\\"b\\\" \\\\ c\",group=\"default\"} 1.0\n");
        }
    }
}
