package io.reactorraft.server.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.internal.store.proto.Settings;
import io.reactorraft.coordination.internal.store.proto.SettingsChange;
import io.reactorraft.harness.Generated;
import io.reactorraft.server.cli.options.ClientOptions;
import io.reactorraft.server.cli.options.LayeredDefaults;
import io.reactorraft.server.cli.serve.ServeOptions;
import io.reactorraft.server.store.StoreSettings;
import io.reactorraft.server.text.Durations;
import io.reactorraft.server.text.Sizes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The tables of flags on the page on configuration are rendered from picocli, and the cluster's settings are right. */
class ConfigurationPageTest {

    private static final Path PAGE = Path.of("../docs/operating/configuration.md");
    private static final List<String> HEADER = List.of("setting", "default", "meaning");
    private static final Pattern DEFAULT = Pattern.compile(" Default: (.*)\\.$");

    @Test
    void itHasTheSettingsOfMembers() {
        CommandSpec.forAnnotatedObject(new ServeOptions()).options().stream()
                .collect(Collectors.groupingBy(ConfigurationPageTest::table))
                .forEach(ConfigurationPageTest::check);
    }

    @Test
    void itHasTheSettingsOfCommands() {
        check("commands", CommandSpec.forAnnotatedObject(new ClientOptions()).options());
    }

    private static String table(OptionSpec option) {
        String name = LayeredDefaults.name(option);
        if (name.matches("config|id|data-dir|cluster-id|.*-listen|.*-advertise|http-hosts")) {
            return "addresses";
        }
        if (name.matches("initial-cluster|found-without|join|learner|force-new-cluster")) {
            return "bootstrap";
        }
        return name.matches(".*-tls-.*|http-tokens|transition|insecure") ? "security" : "other settings";
    }

    private static void check(String table, List<OptionSpec> options) {
        Stream<List<String>> rows = options.stream().map(ConfigurationPageTest::row);
        Generated.table(PAGE, table, Stream.concat(Stream.of(HEADER), rows).toList());
    }

    private static List<String> row(OptionSpec option) {
        String label = option.arity().min() > 0 ? " " + option.paramLabel() : "";
        String shortName = option.names().length > 1 ? ", `" + option.shortestName() + "`" : "";
        String text = String.join(" ", option.description()).replaceAll("--[a-z-]+", "`$0`");
        return List.of(
                "`" + option.longestName() + label + "`" + shortName,
                shownDefault(option, text),
                DEFAULT.matcher(text).replaceFirst(""));
    }

    /** A default that is no fixed value stands at the end of the description. */
    private static String shownDefault(OptionSpec option, String description) {
        if (option.defaultValue() != null) {
            return "`" + option.defaultValue() + "`";
        }
        if (option.required()) {
            return "required";
        }
        Matcher described = DEFAULT.matcher(description);
        return described.find() ? described.group(1) : "";
    }

    /** The second column of each row, by the name in the first one. */
    private static Map<String, String> settingsOfTheCluster() throws IOException {
        return Pattern.compile("(?m)^\\| `([a-zA-Z]+)` \\| ([^|]*) \\|")
                .matcher(Files.readString(PAGE))
                .results()
                .collect(Collectors.toMap(row -> row.group(1), row -> row.group(2)));
    }

    @Test
    void itHasTheSettingsOfTheCluster() throws IOException {
        Settings first = StoreSettings.AT_FIRST;
        Map<String, String> rows = settingsOfTheCluster();
        assertThat(Sizes.parse(value(rows, "quota"))).isEqualTo(first.getQuotaBytes());
        assertThat(value(rows, "history")).isEqualTo(Long.toString(first.getHistory()));
        assertThat(Durations.parse(value(rows, "idempotencyWindow")).toMillis())
                .isEqualTo(first.getIdempotencyWindowMillis());
        assertThat(value(rows, "version")).isEqualTo(Integer.toString(first.getVersion()));
        assertThat(value(rows, "leaseReads")).isEqualTo("false");
        assertAllowed("quota", SettingsChange.newBuilder().setQuotaBytes(0));
        assertAllowed("history", SettingsChange.newBuilder().setHistory(0));
        assertAllowed("idempotencyWindow", SettingsChange.newBuilder().setIdempotencyWindowMillis(0));
    }

    private static String value(Map<String, String> rows, String name) {
        return requireNonNull(rows.get(name), name).replace("`", "");
    }

    /** The refusal of a wrong value names those that are allowed, in the words of the page. */
    private static void assertAllowed(String name, SettingsChange.Builder wrong) throws IOException {
        String refusal = requireNonNull(StoreSettings.refusal(StoreSettings.AT_FIRST, wrong.build()))
                .detail();
        assertThat(Files.readString(PAGE))
                .contains("| " + refusal.replace("must be ", "") + " |")
                .contains("| `" + name + "` |");
    }
}
