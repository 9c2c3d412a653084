package io.reactorraft.server.cli.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsFileTest {

    private static final Set<String> KNOWN = Set.of("id", "heartbeat", "members");

    @TempDir
    Path directory;

    private Path file = Path.of("");

    @BeforeEach
    void name() {
        file = directory.resolve("raft.yaml");
    }

    @Test
    void valuesAreTakenAsTheyAreWritten() throws IOException {
        SettingsFile settings = read("# ours\nid: 0017\nheartbeat: 'on'\nmembers:\n  - a=1:2\n  - \"b\"\n");
        assertThat(settings.values())
                .containsEntry("id", "0017")
                .containsEntry("heartbeat", "on")
                .containsEntry("members", "a=1:2,b");
        assertThat(settings.lines()).containsEntry("members", 4);
    }

    @ParameterizedTest
    @CsvSource({"UTF-8,''", "UTF-8,\uFEFF", "UTF-16LE,\uFEFF", "UTF-16BE,\uFEFF"})
    void aFileMayBeSavedByAnyEditor(String charset, String mark) throws IOException {
        for (String end : List.of("\n", "\r\n", "\r")) {
            Files.writeString(file, mark + "id: größe" + end + "heartbeat: 1s", Charset.forName(charset));
            SettingsFile settings = SettingsFile.read(file, KNOWN);
            assertThat(settings.values()).isEqualTo(Map.of("id", "größe", "heartbeat", "1s"));
            assertThat(settings.lines()).containsEntry("heartbeat", 2);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE"})
    void utf16NeedsItsByteOrderMark(String charset) throws IOException {
        Files.writeString(file, "id: n1\n", Charset.forName(charset));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SettingsFile.read(file, KNOWN))
                .withMessageContainingAll(file.toString(), "UTF-16 without a byte-order mark");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            ignoreLeadingAndTrailingWhitespace = false,
            value = {
                "heartbeat:1s|a plain colon and a space",
                "heartbeat = 1s|a plain colon and a space",
                "RAFT_HEARTBEAT=1s|a plain colon and a space",
                "heartbeat\uFF1A1s|a plain colon and a space",
                "heartbeat:\u00A01s|U+00A0",
                "\u200Bheartbeat: 1s|U+200B",
                "\u201Cheartbeat\u201D: 1s|U+201C",
                "\theartbeat: 1s|(TAB)",
                "heartbeat: [::1]:80|in quotes",
                "heartbeat: *:80|in quotes",
                "heartBeat: 1s|unknown setting 'heartBeat'",
                "--heartbeat: 1s|unknown setting '--heartbeat'"
            })
    void aMistypedLineIsNamedWhereverItStands(String line, String cause) {
        for (String before : List.of("# ours\n", "id: 'n1'\n")) {
            for (String after : List.of("", "\nmembers: a\n")) {
                assertThatIllegalArgumentException()
                        .as(before + line + after)
                        .isThrownBy(() -> read(before + line + after))
                        .withMessageContainingAll(file + ":2: ", cause);
            }
        }
    }

    @Test
    void aCommentMayHaveAnyCharacterAndAnAddressMayHaveQuotes() throws IOException {
        assertThat(read("# \u201Cours\u201D\u00A0\nheartbeat: '[::1]:7001, b:7001' # \u200B\n")
                        .values())
                .containsEntry("heartbeat", "[::1]:7001, b:7001");
    }

    @Test
    void membersMayBeAMapping() throws IOException {
        Set<String> known = Set.of("initial-cluster");
        Files.writeString(file, "initial-cluster:\n  n1: a:1\n  n2: b:2\n");
        assertThat(SettingsFile.read(file, known).values()).containsEntry("initial-cluster", "n1=a:1,n2=b:2");
        Files.writeString(file, "initial-cluster:\n- n1: a:1\n- n2=b:2\n");
        assertThat(SettingsFile.read(file, known).values()).containsEntry("initial-cluster", "n1=a:1,n2=b:2");
    }

    @Test
    void aListMayHaveLineEnds() throws IOException {
        Files.writeString(file, "initial-cluster: \"n1=a:1,\\n n2=b:2\"\n");
        assertThat(SettingsFile.read(file, Set.of("initial-cluster")).values())
                .containsEntry("initial-cluster", "n1=a:1,\n n2=b:2");
    }

    @Test
    void anEmptyFileSaysNothing() throws IOException {
        assertThat(read("").values()).isEmpty();
        assertThat(read("# later\n").values()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "id: n1;idd: n2 | :2: unknown setting 'idd'",
                "id: n1;id: n2 | :2: 'id' is set twice, first in line 1",
                "id: | :1: 'id' must have a value",
                "id: {a: b} | :1: 'id' must have a value",
                "- id | :1: must be lines of name: value",
                "id n1 | :1: must be lines of name: value",
                "id: n1;  heartbeat: 1s | :2: is not YAML",
                "? [a] : b | a name must be plain text",
                "id: \"x | is not YAML",
                "id: \"C:\\raft\\n1\" | :1: 'id' is 'C:\\raft\\n1', since a backslash in double quotes",
            })
    void whatIsWrongIsNamedWithFileAndLine(String text, String named) throws IOException {
        Files.writeString(file, text.replace(';', '\n'));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SettingsFile.read(file, KNOWN))
                .withMessageStartingWith(file.toString())
                .withMessageContaining(named);
    }

    @Test
    void aFileThatCannotBeReadIsNamed() throws IOException {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SettingsFile.read(directory.resolve("none"), KNOWN))
                .withMessageContaining("there is no such file");
        Files.write(file, new byte[] {'i', 'd', (byte) 0xFF});
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SettingsFile.read(file, KNOWN))
                .withMessageContaining("is not UTF-8");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SettingsFile.read(directory, KNOWN))
                .withMessageContaining("cannot be read");
        Files.write(file, "#".repeat((64 << 10) + 1).getBytes(StandardCharsets.US_ASCII));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SettingsFile.read(file, KNOWN))
                .withMessageContaining("more than 65536 bytes");
    }

    private SettingsFile read(String text) throws IOException {
        return SettingsFile.read(Files.writeString(file, text), KNOWN);
    }
}
