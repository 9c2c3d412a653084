package io.reactorraft.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.reactorraft.server.Tools;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The files of {@code server/raft-server/monitoring} by themselves. */
class AlertsTest {

    private static final Path CASES = Path.of("src/test/resources/monitoring/alerts-test.yaml");
    private static final Path BACKUP_CASES = CASES.resolveSibling("backup-alerts-test.yaml");

    @Test
    @Tag("slow")
    void everyAlertFiresWhereAllIsWrongAndNoneWhereAllIsWell() {
        assumeTrue(Tools.has("promtool"), "Prometheus is not installed");
        Tools.Result result = Tools.run("promtool", "test", "rules", CASES.toString(), BACKUP_CASES.toString());
        assertThat(result.code()).as(result.said()).isZero();
        Tools.Result example = Tools.run(
                "promtool",
                "check",
                "config",
                "--lint-fatal",
                MonitoringFiles.FOLDER.resolve("prometheus.yaml").toString());
        assertThat(example.code()).as(example.said()).isZero();
    }

    @Test
    void everyAlertHasACaseASeverityAndSomethingToDo() {
        String cases = MonitoringFiles.read(CASES) + MonitoringFiles.read(BACKUP_CASES);
        List<MonitoringFiles.Alert> alerts = MonitoringFiles.alerts();
        assertThat(alerts).hasSizeGreaterThan(15);
        for (MonitoringFiles.Alert alert : alerts) {
            assertThat(cases).contains("alertname=\"" + alert.name() + "\"");
            assertThat(alert.labels().get("severity")).as(alert.name()).isIn("page", "ticket");
            assertThat(alert.annotations()).as(alert.name()).containsOnlyKeys("summary", "action", "runbook_url");
        }
    }

    /** Grafana takes a file with other faults too, and shows an empty place. */
    @Test
    void thePanelsOfTheDashboardHaveAPlaceOfTheirOwn() {
        JsonNode dashboard = MonitoringFiles.dashboard();
        assertThat(dashboard.path("title").asString()).isNotBlank();
        Set<Integer> ids = new HashSet<>();
        List<String> taken = new ArrayList<>();
        for (JsonNode panel : dashboard.path("panels")) {
            assertThat(ids.add(panel.path("id").asInt())).isTrue();
            assertThat(panel.path("title").asString()).isNotBlank();
            assertThat(panel.path("datasource").path("uid").asString()).isEqualTo("${datasource}");
            JsonNode place = panel.path("gridPos");
            for (int x = 0; x < place.path("w").asInt(); x++) {
                for (int y = 0; y < place.path("h").asInt(); y++) {
                    int column = place.path("x").asInt() + x;
                    assertThat(column).isLessThan(24);
                    taken.add(column + "," + (place.path("y").asInt() + y));
                }
            }
        }
        assertThat(ids).hasSizeGreaterThan(10);
        assertThat(taken).doesNotHaveDuplicates();
    }
}
