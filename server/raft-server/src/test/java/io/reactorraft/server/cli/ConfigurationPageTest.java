package io.reactorraft.server.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.internal.store.StoreSettings;
import io.reactorraft.coordination.internal.store.proto.Settings;
import io.reactorraft.coordination.internal.store.proto.SettingsChange;
import io.reactorraft.server.cli.options.ClientOptions;
import io.reactorraft.server.cli.options.LayeredDefaults;
import io.reactorraft.server.cli.serve.ServeOptions;
import io.reactorraft.server.text.Durations;
import io.reactorraft.server.text.Sizes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The page on configuration has every setting, with its default. */
class ConfigurationPageTest {

    private static final Path PAGE = Path.of("../docs/operating/configuration.md");
    private static final String COMMANDS = "\n## Settings of commands\n";

    /** The second column of each row, by the name in the first one. */
    private static Map<String, String> rows(String part, String name) {
        Map<String, String> rows = new TreeMap<>();
        Pattern.compile("(?m)^\\| `" + name + "[^`]*` \\| ([^|]*) \\|")
                .matcher(part)
                .results()
                .forEach(row -> rows.put(row.group(1), row.group(2)));
        return rows;
    }

    private static String page(boolean ofCommands) throws IOException {
        String page = Files.readString(PAGE);
        int commands = page.indexOf(COMMANDS);
        return ofCommands ? page.substring(commands) : page.substring(0, commands);
    }

    @Test
    void itHasTheSettingsOfMembers() throws IOException {
        check(CommandSpec.forAnnotatedObject(new ServeOptions()), rows(page(false), "--([a-z-]+)"));
    }

    @Test
    void itHasTheSettingsOfCommands() throws IOException {
        check(CommandSpec.forAnnotatedObject(new ClientOptions()), rows(page(true), "--([a-z-]+)"));
    }

    private static void check(CommandSpec spec, Map<String, String> rows) {
        for (OptionSpec option : spec.options()) {
            String name = LayeredDefaults.name(option);
            String value = option.defaultValue();
            if (name.equals("config")) {
                continue;
            }
            assertThat(rows).containsKey(name);
            String shown = requireNonNull(rows.remove(name));
            if (value != null) {
                assertThat(shown).as(name).isEqualTo("`" + value + "`");
            } else if (option.required()) {
                assertThat(shown).as(name).isEqualTo("required");
            } else {
                assertThat(shown).as(name).doesNotMatch("`(?!false`).*`").isNotBlank();
            }
        }
        assertThat(rows).as("settings that there are not").isEmpty();
    }

    @Test
    void itHasTheSettingsOfTheCluster() throws IOException {
        Settings first = StoreSettings.AT_FIRST;
        Map<String, String> rows = rows(page(false), "([a-zA-Z]+)");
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
        assertThat(page(false))
                .contains("| " + refusal.replace("must be ", "") + " |")
                .contains("| `" + name + "` |");
    }
}
