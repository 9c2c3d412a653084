package io.reactorraft.server.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.server.api.Json;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** The bytes on the wire are those of release 0.8, whatever Jackson's defaults become. */
class DataFormatTest {
    private final ObjectNode answer = Json.object()
            .put("z", 1L)
            .put("b", new byte[] {1})
            .put("t", "/\u00e4\uD83D\uDE00")
            .putNull("n");

    @Test
    void bothPortsWriteTheSameJson() {
        assertThat(DataFormat.JSON.bytes(answer))
                .isEqualTo(Json.bytes(answer))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("{\"z\":1,\"b\":\"AQ==\",\"t\":\"/\u00e4\\uD83D\\uDE00\",\"n\":null}");
    }

    @Test
    void cborHasMapsOfKnownSizeAndTheShortestNumbers() {
        assertThat(HexFormat.of().formatHex(DataFormat.CBOR.bytes(answer)))
                .isEqualTo("a4" + "617a01" + "61624101" + "6174672fc3a4f09f9880" + "616ef6");
    }
}
