package io.reactorraft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import io.reactorraft.Codec;
import io.reactorraft.codec.ProtobufCodec;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.databind.json.JsonMapper;

/** A codec reads whatever it writes, although Jackson and Protobuf write values that their parsers refuse by default. */
@Tag("slow")
class CodecLimitsTest {
    private static final State LONG_NAME = new State("", BigInteger.ONE, Map.of("k".repeat(50_001), 1));
    private static final State LONG_NUMBER = new State("", BigInteger.TEN.pow(1_001), Map.of());

    private final JsonCodecs json = new Jackson3Codecs();

    record State(String text, BigInteger number, Map<String, Integer> counts) {}

    /** Its reader needs more stack than its writer. The failure is staged, since a real overflow depends on the compiler. */
    public static class Link {
        public @Nullable Object next;

        @JsonCreator(mode = JsonCreator.Mode.DISABLED)
        Link(@Nullable Object next) {
            this.next = next;
        }

        public Link() {
            throw new StackOverflowError();
        }
    }

    private static int maxStringLength() {
        return StreamReadConstraints.defaults().getMaxStringLength();
    }

    @Test
    void aStateBeyondJacksonsLimitsIsRead() {
        State longText = new State("x".repeat(maxStringLength() + 1), BigInteger.ONE, Map.of());
        for (State state : List.of(LONG_NUMBER, longText)) {
            Codec<State> codec = json.of(State.class);
            assertThat(codec.decode(codec.encode(state)).equals(state)).isTrue();
        }

        Codec<State> codec = json.of(State.class);
        assertThat(codec.decode(codec.encode(LONG_NAME)).equals(LONG_NAME)).isTrue();
    }

    @Test
    void aCommandBeyondJacksonsLimitsIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> json.of(State.class).encodeCommand(LONG_NUMBER))
                .withMessageContaining("exceeds the maximum");
    }

    /** Jackson 2 wrote twice as deep as Jackson 3 reads by default. */
    @Test
    void theDepthOfJackson2IsRead() {
        Codec<Object> codec = json.of(Object.class);

        assertThat(codec.decode(links(1_000)) instanceof Map).isTrue();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.decode(links(1_001)))
                .withMessageContaining("nesting depth");
    }

    @Test
    void aValueThatOverflowsTheStackOfItsReaderIsNotWritten() {
        Link deep = new Link(null);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> json.of(Link.class).encode(deep))
                .withMessageContaining("nested too deeply");
    }

    private static ByteBuffer links(int depth) {
        return StandardCharsets.UTF_8.encode("{\"next\":".repeat(depth) + "null" + "}".repeat(depth));
    }

    @Test
    void aMapperOfTheApplicationWritesNothingThatItsLimitsRefuse() {
        JsonCodecs own = new Jackson3Codecs(new JsonMapper());
        assertThatIllegalArgumentException()
                .isThrownBy(() -> own.of(State.class).encode(LONG_NUMBER))
                .withMessageContaining("(1002) exceeds the maximum");
    }

    /** Jackson holds Base64 to the limit of strings. */
    @Test
    void longBinaryDataIsWrittenOnlyIfTheMapperReadsIt() {
        Codec<byte[]> codec = new Jackson3Codecs(new JsonMapper()).of(byte[].class);
        byte[] data = new byte[maxStringLength() / 4 * 3 + 100_000];

        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.encode(data))
                .withMessageContaining("exceeds the maximum");
    }

    @Test
    void aMessageOfProtobufIsReadOrElseNotWritten() {
        Codec<DescriptorProto> codec = ProtobufCodec.of(DescriptorProto.getDefaultInstance());
        assertThat(codec.decode(codec.encodeCommand(nested(100)))).isEqualTo(nested(100));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.encodeCommand(nested(101)))
                .withMessageContaining("nesting");

        ByteBuffer deepest = codec.encode(nested(1_000));
        assertThat(codec.decode(deepest.asReadOnlyBuffer()).getSerializedSize()).isEqualTo(deepest.remaining());
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.encode(nested(1_001)))
                .withMessageContaining("nesting");
    }

    private static DescriptorProto nested(int depth) {
        DescriptorProto message = DescriptorProto.getDefaultInstance();
        for (int level = 0; level < depth; level++) {
            message = DescriptorProto.newBuilder().addNestedType(message).build();
        }
        return message;
    }
}
