package io.reactorraft.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import io.reactorraft.Codec;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class ProtobufCodecTest {
    private final Codec<DescriptorProto> codec = ProtobufCodec.of(DescriptorProto.getDefaultInstance());

    @Test
    void theBytesAreThoseOfProtobuf() {
        DescriptorProto order = DescriptorProto.newBuilder().setName("order").build();
        ByteBuffer bytes = ByteBuffer.wrap(order.toByteArray());

        assertThat(codec.encode(order)).isEqualTo(bytes);
        assertThat(codec.encodeCommand(order)).isEqualTo(bytes);
        assertThat(codec.decode(bytes.asReadOnlyBuffer())).isEqualTo(order);
    }

    @Test
    void otherBytesAreRefusedWithTheNameOfTheType() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.decode(ByteBuffer.wrap(new byte[] {10, 5, 'o'})))
                .withMessageContaining("DescriptorProto");
    }

    @Test
    void aCommandStaysWithinTheDefaultDepthOfProtobuf() {
        assertThat(codec.decode(codec.encodeCommand(nested(100)))).isEqualTo(nested(100));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.encodeCommand(nested(101)))
                .withMessageContaining("nesting");
    }

    @Test
    void anyOtherMessageIsReadOrElseNotWritten() {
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
