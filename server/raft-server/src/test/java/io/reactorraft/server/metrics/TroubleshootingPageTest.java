package io.reactorraft.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.harness.Generated;
import io.reactorraft.server.api.ServerAlarm;
import io.reactorraft.server.text.EnumNames;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.StringNode;

/**
 * The page on troubleshooting is the one source of advice. The heading of an entry names its alarms and alerts, and its
 * first paragraph has a bold title and the action. The alert files and the web page get that paragraph as plain text.
 */
class TroubleshootingPageTest {

    private static final String PAGE = "server/docs/operating/troubleshooting.md";
    private static final Path SCRIPTS = Path.of("src/main/resources/io/reactorraft/server/page");
    private static final Pattern ENTRY = Pattern.compile("(?s)### ([^\n]+)\n\n\\*\\*(.+?)\\.\\*\\*(.+?)\n\n.*");
    private static final Pattern ALERT = Pattern.compile("\\balert(?:name)?: (\\w+)");
    private static final String REPOSITORY = "{{ $externalLabels.raft_repository_url }}";
    private static final Pattern REPOSITORY_OF_CASES = Pattern.compile("raft_repository_url: (\\S+)");

    /** The rules, and the cases for promtool, which must repeat all annotations of an alert. */
    private static final List<Path> FOLDERS_OF_ALERTS = List.of(
            MonitoringFiles.FOLDER,
            Path.of("src/test/resources/monitoring"),
            Path.of("../spring/monitoring"),
            Path.of("../spring/autoconfigure/src/test/resources"));

    private final List<Entry> entries = Stream.of(
                    MonitoringFiles.read(Path.of("../..", PAGE)).split("(?m)^(?=##)", -1))
            .filter(section -> section.startsWith("### "))
            .map(Entry::parse)
            .toList();

    private record Entry(String heading, String title, String action, String text) {
        static Entry parse(String text) {
            Matcher parts = ENTRY.matcher(text);
            assertThat(parts.matches())
                    .as("a bold title and an action: %s", text)
                    .isTrue();
            String action = parts.group(3)
                    .replaceAll("\\[([^]]*)]\\([^)]*\\)", "$1")
                    .replaceAll("\n- ", " ")
                    .replaceAll("`|\\*\\*", "")
                    .replaceAll("\\s+", " ")
                    .strip();
            return new Entry(parts.group(1), parts.group(2), action, text);
        }

        String path() {
            String anchor = heading.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9 _-]", "");
            return PAGE + "#" + anchor.replace(' ', '-');
        }
    }

    @Test
    void everyAlarmHasOneEntryWithBothSpellings() {
        assertThat(alarms())
                .hasSizeGreaterThan(25)
                .allSatisfy(alarm -> assertThat(entry(alarm).text())
                        .contains("`" + alarm.toUpperCase(Locale.ROOT).replace('-', '_') + "`"));
    }

    @Test
    void everyAlertHasTheActionAndTheAddressOfItsEntry() throws IOException {
        List<Path> files = new ArrayList<>();
        for (Path folder : FOLDERS_OF_ALERTS) {
            try (DirectoryStream<Path> found = Files.newDirectoryStream(folder, "*alerts*.yaml")) {
                found.forEach(files::add);
            }
        }
        assertThat(files).hasSizeGreaterThan(5).allSatisfy(file -> Generated.file(file, this::withAdvice));
        assertThat(files.stream()
                        .filter(file -> file.toString().endsWith("alerts.yaml"))
                        .flatMap(file -> MonitoringFiles.alerts(file).stream()))
                .hasSizeGreaterThan(40)
                .allSatisfy(alert -> assertThat(alert.annotations())
                        .containsOnlyKeys("summary", "action", "runbook_url")
                        .containsEntry("action", entry(alert.name()).action())
                        .containsEntry(
                                "runbook_url", REPOSITORY + entry(alert.name()).path()));
    }

    /** The page also finds some problems by itself, and uses the entries of their alerts. */
    @Test
    void theWebPageHasTheAdviceOfEveryAlarm() {
        Stream<String> alerts = Pattern.compile("ADVICE\\.(\\w+)")
                .matcher(MonitoringFiles.read(SCRIPTS.resolve("health.js")))
                .results()
                .map(found -> found.group(1));
        String advice = Stream.concat(alarms(), alerts)
                .map(name ->
                        "  " + quoted(name) + ": { title: " + quoted(entry(name).title()) + ", advice: "
                                + quoted(entry(name).action()) + " },\n")
                .collect(Collectors.joining());

        Generated.file(
                SCRIPTS.resolve("advice.js"),
                _ -> "// TroubleshootingPageTest generates this file from " + PAGE + ".\n\nexport const ADVICE = {\n"
                        + advice + "};\n");
    }

    /** Puts the generated annotations after each summary. */
    private String withAdvice(String yaml) {
        StringBuilder rendered = new StringBuilder();
        String alert = "";
        for (String line :
                yaml.replaceAll("(?m)^ *(action|runbook_url): .*\n", "").lines().toList()) {
            Matcher named = ALERT.matcher(line);
            alert = named.find() ? named.group(1) : alert;
            rendered.append(line).append('\n');
            if (line.strip().startsWith("summary:")) {
                String indent = line.substring(0, line.indexOf("summary:"));
                rendered.append(indent + "action: " + quoted(entry(alert).action()) + "\n");
                String link = repository(yaml) + entry(alert).path();
                rendered.append(indent + "runbook_url: " + quoted(link) + "\n");
            }
        }
        return rendered.toString();
    }

    /** Rules have the template. Cases expect the label's value, which is empty unless their file sets it. */
    private static String repository(String yaml) {
        if (!yaml.contains("rule_files:")) {
            return REPOSITORY;
        }
        Matcher label = REPOSITORY_OF_CASES.matcher(yaml);
        return label.find() ? label.group(1) : "";
    }

    private static Stream<String> alarms() {
        return Stream.concat(
                        Stream.of(Alarm.Kind.values()).map(EnumNames::of),
                        Stream.of(ServerAlarm.values()).map(EnumNames::of))
                .sorted();
    }

    private Entry entry(String name) {
        List<Entry> found = entries.stream()
                .filter(entry -> List.of(entry.heading().split("[ ,()]+", -1)).contains(name))
                .toList();
        assertThat(found)
                .as("the entries of %s with %s in their heading", PAGE, name)
                .hasSize(1);
        return found.getFirst();
    }

    /** A JSON string is also one in YAML and in JavaScript. */
    private static String quoted(String text) {
        return new StringNode(text).toString();
    }
}
