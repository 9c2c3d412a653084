package io.reactorraft.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.reactorraft.harness.Generated;
import io.reactorraft.spi.Metric;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MicrometerMetricsTest {

    private static final Path PAGE = Path.of("../../server/docs/operating/metrics.md");
    private static final Path METRIC_SOURCE =
            Path.of("../../reactor-raft/src/main/java/io/reactorraft/spi/Metric.java");

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final MicrometerMetrics metrics = new MicrometerMetrics(registry);

    @Test
    void aPeerThatHasLeftHasNoMetersUntilItComesBack() {
        metrics.record(Metric.PEER_UP, "other", "n2", 1);
        metrics.record(Metric.PEER_UP, "default", "n3", 1);
        int ofOthers = registry.getMeters().size();
        metrics.record(Metric.PEER_UP, "default", "n2", 1);
        metrics.record(Metric.PEER_CLOCK_SKEW, "default", "n2", 7);
        metrics.record(Metric.PEER_ROUND_TRIP, "default", "n2", 7);

        metrics.forget("default", "n2");
        assertThat(registry.getMeters()).hasSize(ofOthers);

        metrics.record(Metric.PEER_UP, "default", "n2", 1);
        assertThat(registry.get("raft.peer.up")
                        .tags("group", "default", "peer", "n2")
                        .gauge()
                        .value())
                .isOne();
    }

    @Test
    void aDeletedGroupLeavesNoMetersAndGivesItsRoomBack() {
        metrics.record(Metric.HAS_LEADER, "other", null, 1);
        int ofOneGroup = registry.getMeters().size();
        registry.clear();
        MicrometerMetrics limited = new MicrometerMetrics(registry, ofOneGroup + 1);
        limited.record(Metric.HAS_LEADER, "deleted", null, 0);
        limited.record(Metric.PEER_CLOCK_SKEW, "deleted", "n2", 7);
        limited.record(Metric.HAS_LEADER, "next", null, 1);
        assertThat(registry.find("raft.has.leader").tag("group", "next").gauge())
                .isNull();

        limited.forgetGroup("deleted");
        assertThat(registry.getMeters()).isEmpty();
        limited.record(Metric.HAS_LEADER, "next", null, 1);
        limited.forgetGroup("deleted");
        assertThat(registry.getMeters()).hasSize(ofOneGroup);
    }

    @Test
    void countersAddUp() {
        metrics.record(Metric.PROPOSALS_APPLIED, "default", null, 2);
        metrics.record(Metric.PROPOSALS_APPLIED, "default", null, 3);
        metrics.record(Metric.PROPOSALS_APPLIED, "other", null, 7);
        assertThat(registry.get("raft.proposals.applied")
                        .tag("group", "default")
                        .counter()
                        .count())
                .isEqualTo(5);
        assertThat(registry.get("raft.proposals.applied")
                        .tag("group", "other")
                        .counter()
                        .count())
                .isEqualTo(7);
    }

    /** Else an alert on an increase would miss the first event. */
    @Test
    void countersBeginAtZero() {
        metrics.record(Metric.TERM, "default", null, 1);
        metrics.record(Metric.PEER_UP, "default", "n2", 1);
        assertThat(registry.get("raft.handovers")
                        .tag("group", "default")
                        .counter()
                        .count())
                .isZero();
        assertThat(registry.get("raft.snapshot.send.failures")
                        .tag("peer", "n2")
                        .counter()
                        .count())
                .isZero();
        metrics.record(Metric.LOG_BYTES, "", null, 1);
        assertThat(registry.get("raft.handovers").counters()).hasSize(1);
    }

    @Test
    void gaugesShowTheLatestOfEachPeer() {
        metrics.record(Metric.PEER_UP, "default", "n2", 1);
        metrics.record(Metric.PEER_UP, "default", "n3", 1);
        metrics.record(Metric.PEER_UP, "default", "n2", 0);
        assertThat(registry.get("raft.peer.up").tag("peer", "n2").gauge().value())
                .isZero();
        assertThat(registry.get("raft.peer.up").tag("peer", "n3").gauge().value())
                .isEqualTo(1);
    }

    @Test
    void clocksAreComparedInSeconds() {
        metrics.record(Metric.PEER_CLOCK_SKEW, "default", "n2", -1_500);
        assertThat(registry.find("raft.peer.clock.skew").gauge()).isNull();
        assertThat(registry.get("raft.peer.clock.skew.seconds")
                        .tag("peer", "n2")
                        .gauge()
                        .value())
                .isEqualTo(-1.5);
    }

    @Test
    void timersMeasureNanoseconds() {
        metrics.record(Metric.LOG_SYNC_DURATION, "", null, 2_000_000);
        metrics.record(Metric.LOG_SYNC_DURATION, "", null, 4_000_000);
        assertThat(registry.get("raft.log.sync.duration").timer().totalTime(TimeUnit.MILLISECONDS))
                .isEqualTo(6);
    }

    @Test
    void peersWithoutEndDoNotBecomeMetersWithoutEnd() {
        for (int i = 0; i < MicrometerMetrics.MAX_METERS + 100; i++) {
            metrics.record(Metric.PEER_LAG, "default", "p" + i, 1);
        }
        assertThat(registry.getMeters()).hasSize(MicrometerMetrics.MAX_METERS);
    }

    @Test
    void thePageHasEveryMetricWithItsKindAndItsJavadoc() throws IOException {
        String source = Files.readString(METRIC_SOURCE);
        Stream<List<String>> rows = Stream.of(Metric.values())
                .sorted(Comparator.comparing(MicrometerMetrics::name))
                .map(metric -> List.of(
                        "`" + MicrometerMetrics.name(metric) + "`",
                        metric.kind().name().toLowerCase(Locale.ROOT),
                        firstParagraph(metric, source)));
        Stream<List<String>> header = Stream.of(List.of("name", "kind", "meaning"));

        Generated.table(PAGE, "node", Stream.concat(header, rows).toList());
    }

    private static String firstParagraph(Metric metric, String source) {
        String before = source.substring(0, source.indexOf(" " + metric.name() + "(Kind."));
        assertThat(before.strip()).as("the Javadoc of %s", metric).endsWith("*/");
        return before.substring(before.lastIndexOf("/**") + 3, before.lastIndexOf("*/"))
                .replaceFirst("(?s)<p>.*", "")
                .replaceAll("[\\s*]+", " ")
                .replaceAll("\\{@\\w+ ([^}]*)}", "`$1`")
                .strip();
    }
}
