package io.reactorraft.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.server.api.ServerAlarm;
import io.reactorraft.server.text.EnumNames;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The page on troubleshooting has a section for each alarm and each alert. */
class TroubleshootingPageTest {

    private static final Path PAGE = Path.of("../docs/operating/troubleshooting.md");
    private static final Path JOB_ALERTS = Path.of("../spring/monitoring/job-alerts.yaml");
    private static final Path ADVICE = Path.of("src/main/resources/io/reactorraft/server/page/health.js");

    /** A server has fixed members, and never raises these. */
    private static final Set<Alarm.Kind> OF_DISCOVERY = Set.of(
            Alarm.Kind.NOT_LISTED,
            Alarm.Kind.NO_MAJORITY,
            Alarm.Kind.MIXED_APPLICATIONS,
            Alarm.Kind.NO_LEASE,
            Alarm.Kind.STATE_NOT_SAVED,
            Alarm.Kind.STORE_UNREADABLE,
            Alarm.Kind.STORE_TURNED_BACK);

    /** The server's state machines have no hash, no evolving codec and no store on disk. */
    private static final Set<Alarm.Kind> OF_APPLICATIONS =
            Set.of(Alarm.Kind.STATE_DIFFERS, Alarm.Kind.NO_ROOM_FOR_COPY);

    private static List<String> headings() {
        return Pattern.compile("(?m)^### (.+)")
                .matcher(MonitoringFiles.read(PAGE))
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    private static String name(Alarm.Kind kind) {
        return kind.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Test
    void everyAlarmOfDiscoveryHasASection() {
        OF_DISCOVERY.forEach(kind -> assertThat(headings()).anyMatch(heading -> heading.startsWith(name(kind))));
    }

    @Test
    void everyAlertHasASection() {
        List<MonitoringFiles.Alert> alerts = new ArrayList<>(MonitoringFiles.alerts(JOB_ALERTS));
        assertThat(alerts).isNotEmpty();
        alerts.addAll(MonitoringFiles.alerts());
        for (MonitoringFiles.Alert alert : alerts) {
            assertThat(headings())
                    .as(alert.name())
                    .anyMatch(heading -> heading.matches(".*\\b" + alert.name() + "\\b.*"));
        }
    }

    @Test
    void everyAlarmHasASectionAndAdviceOnThePage() {
        List<String> kinds = new ArrayList<>(List.of("divergence"));
        Stream.of(ServerAlarm.values()).map(EnumNames::of).forEach(kinds::add);
        Stream.of(Alarm.Kind.values())
                .filter(kind -> !OF_DISCOVERY.contains(kind) && !OF_APPLICATIONS.contains(kind))
                .map(TroubleshootingPageTest::name)
                .forEach(kinds::add);
        for (String kind : kinds) {
            assertThat(headings()).as(kind).anyMatch(heading -> heading.contains(kind));
            assertThat(MonitoringFiles.read(ADVICE)).containsPattern("(?m)^  '?" + kind + "'?: \\[");
        }
    }
}
