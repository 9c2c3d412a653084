package io.reactorraft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import io.reactorraft.Codec;
import io.reactorraft.codec.ProtobufCodec;
import io.reactorraft.spring.boot.Boot;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.json.JsonMapper;

/** A codec reads whatever it writes, although Jackson and Protobuf write values that their parsers refuse by default. */
@Tag("slow")
class CodecLimitsTest {

    private static final State LONG_NAME = new State("", BigInteger.ONE, Map.of("k".repeat(50_001), 1));
    private static final State LONG_NUMBER = new State("", BigInteger.TEN.pow(1_001), Map.of());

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

    static List<JsonCodecs> starters() {
        return List.of(new Jackson2Codecs(), new Jackson3Codecs());
    }

    static List<JsonCodecs> applications() {
        return List.of(new Jackson2Codecs(new ObjectMapper()), new Jackson3Codecs(new JsonMapper()));
    }

    /** 20 million in the oldest versions of Jackson, and 100 million in the newest. */
    private static int maxStringLength(JsonCodecs json) {
        return json instanceof Jackson2Codecs
                ? com.fasterxml.jackson.core.StreamReadConstraints.defaults().getMaxStringLength()
                : tools.jackson.core.StreamReadConstraints.defaults().getMaxStringLength();
    }

    @ParameterizedTest
    @MethodSource("starters")
    void aStateBeyondJacksonsLimitsIsRead(JsonCodecs json) {
        State longText = new State("x".repeat(maxStringLength(json) + 1), BigInteger.ONE, Map.of());
        for (State state : List.of(LONG_NUMBER, longText)) {
            Codec<State> codec = json.of(State.class);
            assertThat(codec.decode(codec.encode(state)).equals(state)).isTrue();
        }

        Codec<State> codec = json.of(State.class); // Jackson limits names from 2.16 on
        assertThat(codec.decode(codec.encode(LONG_NAME)).equals(LONG_NAME)).isTrue();
    }

    @ParameterizedTest
    @MethodSource("starters")
    void aCommandBeyondJacksonsLimitsIsRefused(JsonCodecs json) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> json.of(State.class).encodeCommand(LONG_NUMBER))
                .withMessageContaining("exceeds the maximum");
    }

    /** Jackson 2 writes twice as deep as Jackson 3 reads by default. */
    @ParameterizedTest
    @MethodSource("starters")
    void bothVersionsReadTheSameDepth(JsonCodecs json) {
        Codec<Object> codec = json.of(Object.class);

        assertThat(codec.decode(links(1_000)) instanceof Map).isTrue();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.decode(links(1_001)))
                .withMessageContaining("nesting depth");
    }

    @ParameterizedTest
    @MethodSource("starters")
    void aValueThatOverflowsTheStackOfItsReaderIsNotWritten(JsonCodecs json) {
        Link deep = new Link(null);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> json.of(Link.class).encode(deep))
                .withMessageContaining("nested too deeply");
    }

    private static ByteBuffer links(int depth) {
        return StandardCharsets.UTF_8.encode("{\"next\":".repeat(depth) + "null" + "}".repeat(depth));
    }

    @ParameterizedTest
    @MethodSource("applications")
    void aMapperOfTheApplicationWritesNothingThatItsLimitsRefuse(JsonCodecs json) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> json.of(State.class).encode(LONG_NUMBER))
                .withMessageContaining("(1002) exceeds the maximum");
    }

    /** Only newer versions of Jackson hold Base64 to the limit of strings. */
    @ParameterizedTest
    @MethodSource("applications")
    void longBinaryDataIsWrittenOnlyIfTheMapperReadsIt(JsonCodecs json) {
        Codec<byte[]> codec = json.of(byte[].class);
        byte[] data = new byte[maxStringLength(json) / 4 * 3 + 100_000];

        if (Boot.either(false, true)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> codec.encode(data))
                    .withMessageContaining("exceeds the maximum");
        } else {
            assertThat(codec.decode(codec.encode(data)).length).isEqualTo(data.length);
        }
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
