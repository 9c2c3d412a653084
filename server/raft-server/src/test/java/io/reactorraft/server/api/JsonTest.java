package io.reactorraft.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Trees are read and written as Jackson's mapper does it. */
class JsonTest {
    private final ObjectMapper mapper = new JsonMapper(Json.factory().build());

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " ",
                "null",
                "[1,-2147483649,99999999999999999999,1.50,1e400]",
                "{\"a\":[{},[],true,false,null,\"\\n\"]}"
            })
    void readsWhatTheMapperReads(String text) throws IOException {
        assertThat(parse(text)).isEqualTo(mapper.readTree(text));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{",
                "[",
                "[1,",
                "{\"a\"",
                "{\"a\":",
                "{\"a\":}",
                "]",
                "[}",
                "{} {}",
                "1 x",
                "[{\"a\":1,\"a\":1}]"
            })
    void refusesWhatIsCutOffOrHasAnythingTwiceOrBehindIt(String text) {
        assertThatThrownBy(() -> parse(text)).isInstanceOf(IOException.class);
    }

    @Test
    void refusesADepthThatWouldOverflowTheStack() {
        assertThatThrownBy(() -> parse("[".repeat(100_000))).isInstanceOf(IOException.class);
    }

    @Test
    void writesWhatTheMapperWrites() throws IOException {
        ObjectNode tree = Json.object()
                .put("text", "\"\n\u00e4\uD83D\uDE00")
                .put("bytes", new byte[100])
                .putNull("none");
        tree.putArray("all")
                .add(1)
                .add(Long.MAX_VALUE)
                .add(0.1)
                .add(Double.NaN)
                .add(true)
                .addPOJO(List.of("a"))
                .addObject();
        assertThat(Json.bytes(tree)).isEqualTo(mapper.writeValueAsBytes(tree));
        assertThat(Json.text(tree)).isEqualTo(tree.toString());
    }

    private static JsonNode parse(String text) throws IOException {
        return Json.parse(text.getBytes(StandardCharsets.UTF_8));
    }
}
