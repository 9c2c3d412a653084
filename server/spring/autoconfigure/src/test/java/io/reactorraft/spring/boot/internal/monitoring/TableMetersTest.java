package io.reactorraft.spring.boot.internal.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.reactorraft.coordination.table.TablesStatus;
import io.reactorraft.spring.boot.internal.tables.TablesWatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The meters of the tables, and the alerts that read them. {@link JobMetersTest} runs those alerts. */
class TableMetersTest {
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final TableMeters meters = new TableMeters(registry, new TablesWatch());

    private void report(int tables) {
        SortedMap<String, Integer> rows = new TreeMap<>();
        IntStream.range(0, tables).forEach(i -> rows.put("table" + i, i));
        TablesStatus.Backlog none = new TablesStatus.Backlog(0, 0, Duration.ZERO, 0, List.of());
        meters.accept(new TablesStatus(1, 2, rows, 0, 7, none, none, false, false, List.of()));
    }

    private static Stream<String> found(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results().map(match -> match.group(1));
    }

    @Test
    void metersBeginWithTheFirstStatusAndAreBounded() {
        assertThat(registry.getMeters()).isEmpty();

        report(TableMeters.MAX_TABLES + 1);

        assertThat(registry.get("raft.tables.rows").gauges()).hasSize(TableMeters.MAX_TABLES);
        assertThat(registry.get("raft.tables.conflicts").functionCounter().count())
                .isEqualTo(7);
        assertThat(registry.get("raft.tables.size").gauge().value())
                .as("while the status cannot be read")
                .isNaN();
    }

    @Test
    void eachAlertReadsOurMeters() throws IOException {
        report(1);
        String alerts = Files.readString(Path.of("../monitoring/table-alerts.yaml"));

        assertThat(found("(raft_(?!repository_url)\\w+)", alerts))
                .isNotEmpty()
                .isSubsetOf(registry.getMeters().stream()
                        .map(meter -> meter.getId().getName().replace('.', '_')
                                + (meter.getId().getBaseUnit() == null
                                        ? ""
                                        : "_" + meter.getId().getBaseUnit()))
                        .toList());
    }

    @Test
    void thePageHasEveryMeter() {
        report(1);

        MeterTables.check("tables", registry);
    }
}
