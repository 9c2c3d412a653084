package io.reactorraft.server.metrics;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** What is in {@code server/raft-server/monitoring}. */
final class MonitoringFiles {

    static final Path FOLDER = Path.of("monitoring");
    static final Path ALERTS = FOLDER.resolve("alerts.yaml");

    private MonitoringFiles() {}

    /** One rule of the alerts' file. */
    record Alert(String name, String expression, Map<String, String> labels, Map<String, String> annotations) {}

    static List<Alert> alerts() {
        return alerts(ALERTS);
    }

    static List<Alert> alerts(Path rules) {
        Map<String, List<Map<String, List<Map<String, Object>>>>> file = new Yaml().load(read(rules));
        return requireNonNull(file.get("groups")).stream()
                .flatMap(group -> requireNonNull(group.get("rules")).stream())
                .filter(rule -> rule.containsKey("alert"))
                .map(rule -> new Alert(
                        text(rule.get("alert")),
                        text(rule.get("expr")),
                        texts(rule.get("labels")),
                        texts(rule.get("annotations"))))
                .toList();
    }

    private static String text(@Nullable Object value) {
        return requireNonNull(value).toString();
    }

    @SuppressWarnings("unchecked")
    private static Map<String, String> texts(@Nullable Object value) {
        return (Map<String, String>) requireNonNull(value);
    }

    static JsonNode dashboard() {
        return new ObjectMapper().readTree(FOLDER.resolve("dashboard.json").toFile());
    }

    /** The queries of all panels, with its variables filled in for a job. */
    static List<String> queries(String job) {
        List<String> queries = new ArrayList<>();
        for (JsonNode panel : dashboard().path("panels")) {
            for (JsonNode target : panel.path("targets")) {
                queries.add(target.path("expr")
                        .asString()
                        .replace("$__rate_interval", "1m")
                        .replace("$job", job)
                        .replace("$instance", ".*"));
            }
        }
        return queries;
    }

    static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
