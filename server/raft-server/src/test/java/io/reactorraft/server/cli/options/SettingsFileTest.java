package io.reactorraft.server.cli.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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
    @ValueSource(strings = {"UTF-8", "UTF-16", "UTF-16LE", "UTF-16BE"})
    void anyEncodingOfUnicodeWillDo(String charset) throws IOException {
        for (String mark : List.of("", "\uFEFF")) {
            Files.write(file, (mark + "id: größe\r\nheartbeat: 1s\r\n").getBytes(Charset.forName(charset)));
            assertThat(SettingsFile.read(file, KNOWN).values())
                    .containsEntry("id", "größe")
                    .containsEntry("heartbeat", "1s");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "heartbeat: [::1]:80",
                "heartbeat = [::1]:80 # ours",
                "HeartBeat:[::1]:80",
                "--heart-beat: '[::1]:80'",
                "RAFT_HEARTBEAT=[::1]:80",
                "\"heartbeat\": \"[::1]:80\"",
                "heartbeat\uFF1A[::1]:80",
                "heartbeat:\u00A0[::1]:80\r"
            })
    void aLineIsReadAsItIsMeant(String line) throws IOException {
        assertThat(read("# ours\n" + line + "\n").values()).containsEntry("heartbeat", "[::1]:80");
        assertThat(read("id: n1\r" + line).lines()).containsEntry("heartbeat", 2);
    }

    @Test
    void severalAddressesNeedNoQuotes() throws IOException {
        assertThat(read("heartbeat: [::1]:7001, b:7001,[::2]:7001 # ours\n").values())
                .containsEntry("heartbeat", "[::1]:7001, b:7001,[::2]:7001");
    }

    @Test
    void membersMayBeAMapping() throws IOException {
        Set<String> known = Set.of("initial-cluster");
        Files.writeString(file, "initial-cluster:\n\tn1: a:1\n\tn2: b:2\n");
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
