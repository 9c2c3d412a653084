package io.reactorraft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.client.internal.connection.ClientToken;
import io.reactorraft.spi.internal.HostPort;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Settings as people type and save them. */
class SettingsTest {

    @Test
    void addressesMayHaveBlanksCommasAndRepeats() {
        assertThat(RaftClient.builder(" raft-1:9001 , [::1]:9002,", "raft-1:9001\r\n")
                        .settings()
                        .addresses())
                .map(HostPort::toString)
                .containsExactly("raft-1:9001", "[::1]:9002");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "http://raft-1:8001|leave out http://",
                "raft-1|add the port",
                "\uFEFFraft-1:9001|U+FEFF",
                "raft-1:9001,\u00A0raft-2:9001|U+00A0",
                "::1:9001|in brackets",
                "${RAFT}:9001|nothing was filled in",
                "raft-1:70000|a port of 1 to 65535",
                "raft-1:0|a port of 1 to 65535",
                "10.0.0.256:9001|four numbers",
                "raft-1:9001,10.0.0.256:9001|four numbers",
                "raft_1.:9001,.svc:9001|a name is missing before a dot",
                "raft-1:9001,raft-2:9001/v1|leave out any path",
                ",|at least one server"
            })
    void aWrongAddressIsExplained(String address, String advice) {
        assertThatThrownBy(() -> RaftClient.builder(address)).hasMessageContaining(advice);
    }

    @Test
    void aShortSessionShortensTheSilence() {
        RaftClientBuilder builder = RaftClient.builder("raft-1:9001");

        assertThat(builder.settings().silenceTimeout()).hasSeconds(3);
        assertThat(builder.sessionTime(Duration.ofSeconds(5)).settings().silenceTimeout())
                .hasSeconds(1);
        assertThatThrownBy(() -> builder.sessionTime(Duration.ofSeconds(4))).hasMessageContaining("5 s to 10 min");
    }

    @ParameterizedTest
    @ValueSource(strings = {"secret", "\uFEFFsecret\r\n", " \"secret\" \r\nsecond line", "'secret'\n"})
    void aByteOrderMarkSpacesAndPlainQuotesAreNoPartOfAToken(String text, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("token"), text);

        assertThat(ClientToken.of(file).make()).isEqualTo("secret");
    }

    @ParameterizedTest
    @CsvSource({
        "UTF-16,secret,save it as UTF-8",
        "UTF-16LE,secret,save it as UTF-8",
        "UTF-16BE,secret,save it as UTF-8",
        "UTF-8,\u201Csecret\u201D,U+201C",
        "UTF-8,secret\u200B,U+200B",
        "UTF-8,secret\u00A0,U+00A0",
        "UTF-8,\"secret,U+0022"
    })
    void aMistypedTokenIsRefusedWithItsCause(String charset, String text, String cause, @TempDir Path directory)
            throws IOException {
        Path file = Files.writeString(directory.resolve("token"), text, Charset.forName(charset));

        assertThatThrownBy(ClientToken.of(file)::make)
                .hasMessageContainingAll(file.toString(), cause)
                .hasMessageNotContaining("secret");
    }

    @Test
    void aWrongTokenFileIsExplainedWithoutItsText(@TempDir Path directory) throws IOException {
        Path ofTheServer = Files.writeString(directory.resolve("tokens"), "secret write orders\n");
        Path large = Files.write(directory.resolve("large"), new byte[ClientToken.MAX_FILE_BYTES + 1]);

        assertThatThrownBy(ClientToken.of(ofTheServer)::make)
                .hasMessageContaining("no spaces")
                .hasMessageNotContaining("secret");
        assertThatThrownBy(ClientToken.of(large)::make).hasMessageContaining("more than 8192 bytes");
    }
}
