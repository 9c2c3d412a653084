package io.reactorraft.server.rsocket;

import io.reactorraft.server.api.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.Base64Variant;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.util.JsonGeneratorDelegate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.cfg.MapperBuilder;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.cbor.CBORFactory;
import tools.jackson.dataformat.cbor.CBORMapper;

/** The encoding of the data of requests and answers: the same documents, as text or as binary. */
enum DataFormat {
    /** What a client gets that does not ask for anything else. */
    JSON(JsonMapper.builder(Json.factory()
            .streamReadConstraints(Json.REQUEST_LIMITS)
            .addDecorator((factory, plain) -> new QuickBase64(plain))
            .build())),

    /** What Spring Boot's {@code RSocketRequester} sends unless it is told otherwise. Values are byte strings. */
    CBOR(CBORMapper.builder(
            CBORFactory.builder().streamReadConstraints(Json.REQUEST_LIMITS).build()));

    @SuppressWarnings("ImmutableEnumChecker") // nobody configures it any more
    private final ObjectMapper mapper;

    DataFormat(MapperBuilder<?, ?> mapper) {
        this.mapper = Json.strict(mapper);
    }

    /** The tree that the data is; anything else is an {@link IOException}. */
    JsonNode parse(byte[] data) throws IOException {
        try {
            return mapper.readTree(data);
        } catch (JacksonException garbled) {
            throw Json.checked(garbled);
        }
    }

    byte[] bytes(ObjectNode document) {
        return mapper.writeValueAsBytes(document);
    }

    /**
     * The format that a media type names. Types that name none, as RSocket's own default {@code application/binary}, mean
     * JSON; null: another format, which nothing here understands.
     */
    static @Nullable DataFormat of(String mimeType) {
        String type = mimeType.split(";", 2)[0].trim().toLowerCase(Locale.ROOT);
        if (type.equals("application/cbor") || type.endsWith("+cbor")) {
            return CBOR;
        }
        boolean json = type.equals("application/json") || type.endsWith("+json");
        boolean unnamed = type.isEmpty()
                || type.startsWith("text/")
                || type.equals("application/binary")
                || type.equals("application/octet-stream")
                || type.startsWith("*");
        return json || unnamed ? JSON : null;
    }

    /** Writes values with the JDK's encoder, which is several times as fast as Jackson's. */
    private static final class QuickBase64 extends JsonGeneratorDelegate {
        QuickBase64(JsonGenerator plain) {
            super(plain, false);
        }

        @Override
        public JsonGenerator writeBinary(Base64Variant variant, byte[] value, int offset, int length) {
            ByteBuffer base64 = Base64.getEncoder().encode(ByteBuffer.wrap(value, offset, length));
            return writeRawUTF8String(base64.array(), 0, base64.limit());
        }
    }

    /** What a client is told that names another format. */
    static String refusal(String mimeType) {
        return "the media type '" + mimeType + "' is not understood: use application/json or application/cbor";
    }
}
