package io.reactorraft.server.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.store.Commands;
import io.reactorraft.coordination.internal.store.Key;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The input of {@code import}, as people and their tools save it. */
class ExportedKeyTest {

    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    @TempDir
    Path directory;

    private List<ExportedKey> read(String json, Charset charset) throws IOException {
        Path file = Files.writeString(directory.resolve("keys.json"), json.replace('\'', '"'), charset);
        return ExportReader.read(file.toString(), new ImportOptions(), NOW, new Remarks());
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void encodingsAndLayoutsGiveTheSameKeys(String charset) throws IOException {
        for (String layout : List.of("%s\n%s", "\uFEFF%s\r\n\r\n%s\r\n", "[\n %s,\n %s\n]")) {
            String json = layout.formatted("{'key':'ä','value':'w7w=','revision':3}", "{'key':'b',\n'text':'\uFEFF'}");
            assertThat(read(json, Charset.forName(charset)))
                    .containsExactly(
                            new ExportedKey(Key.of("ä"), ByteString.copyFromUtf8("ü"), null, false),
                            new ExportedKey(Key.of("b"), ByteString.copyFromUtf8("\uFEFF"), null, false));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "KEY  REVISION  VALUE | expected what 'raft-server range -o json' prints",
                "{'key':'b','val | it is cut off",
                "{'key':'grüße','text':''} | save the file as UTF-8",
                "{'key':'a','text':''} | is in line 1 already",
                "{'key':'b','key':'c','text':''} | Duplicate Object property",
                "{'key':'b'} | 'value' is missing",
                "{'key':'b','value':'42'} | plain text belongs in 'text'",
                "{'key':'b','value':'','text':''} | has both",
                "{'key':'b','text':42} | 'text' must be a string",
                "{'key':'b','text':'','expires':''} | unknown field 'expires'",
                "{'key':'b','text':'','expiresAt':'2030-01-02 10:00'} | not a time with a zone",
                "{'key':'b','text':'','expiresAt':'2031-01-02T00:00:00Z'} | more than 365 days",
            })
    void aRefusalNamesTheLineAndTheCause(String line, String cause) {
        assertThatThrownBy(() -> read("{'key':'a','text':''}\r\n" + line, StandardCharsets.ISO_8859_1))
                .hasMessageContainingAll("keys.json:2: ", cause);
    }

    @ParameterizedTest
    @ValueSource(strings = {"2030-01-01 01:00:00+01:00", "2029-12-31T22:30:00-0130"})
    void aDeadlineMayHaveAnOffset(String time) throws IOException {
        assertThat(read("{'key':'a','text':'','expiresAt':'" + time + "'}", StandardCharsets.UTF_8))
                .extracting(ExportedKey::expiresAt)
                .containsExactly(NOW);
    }

    @Test
    void aValueHasALimit() {
        assertThatThrownBy(() -> read(ManyKeysTest.lines("a", 1, Commands.MAX_VALUE_BYTES + 1), StandardCharsets.UTF_8))
                .hasMessageContaining("at most 1048576 bytes");
    }

    @ParameterizedTest
    @CsvSource({"PT0.001S, 1s", "PT60S, 60s", "PT60.001S, 61s", "P365DT5S, 31536000s"})
    void theTimeThatIsLeftIsOneThatAMemberTakes(Duration left, String ttl) {
        ExportedKey key = new ExportedKey(Key.of("a"), ByteString.EMPTY, NOW.plus(left), false);
        assertThat(key.put(NOW).path("ttl").asString()).isEqualTo(ttl);
    }

    /** Members of release 0.8 refuse the field base64. */
    @ParameterizedTest
    @CsvSource({
        "455552, 1, text",
        "00, 3, text",
        "e697a5, 1000, text",
        "00, 1000, value",
        "22, 1000, value",
        "ff, 1, base64"
    })
    void onlyBinaryValuesAreSentInBase64AndEscapesDoNotEnlargeARequest(String hex, int times, String field) {
        ExportedKey key = new ExportedKey(Key.of("a"), ByteString.fromHex(hex.repeat(times)), null, false);

        assertThat(key.put(NOW).propertyNames()).containsExactly("put", field);
    }
}
