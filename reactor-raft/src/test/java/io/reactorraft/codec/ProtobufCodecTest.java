package io.reactorraft.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Field;
import com.google.protobuf.Type;
import com.google.protobuf.UnknownFieldSet;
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

    @Test
    void unknownFieldsAndEnumValuesAreNamedAtAnyDepth() {
        ProtobufCodec<Type> types = ProtobufCodec.strict(Type.getDefaultInstance());
        Field.Builder field = Field.newBuilder().setKind(Field.Kind.TYPE_BOOL);
        assertThat(types.unknownProperties(
                        types.encodeCommand(Type.newBuilder().addFields(field).build())))
                .isEmpty();

        field.setKindValue(99).setUnknownFields(fieldNumbered(77));
        Type later = Type.newBuilder().addFields(field).addFields(field).build();
        assertThat(types.unknownProperties(types.encodeCommand(later))).containsExactly("fields.#77", "fields.kind");
        assertThat(types.isStrict()).isTrue();
        assertThat(ProtobufCodec.of(later).isStrict()).isFalse();

        Type.Builder many = Type.newBuilder();
        for (int number = 100; number < 200; number++) {
            many.mergeUnknownFields(fieldNumbered(number));
        }
        assertThat(types.unknownProperties(types.encodeCommand(many.build()))).hasSize(ProtobufSchema.MAX_NAMES);
    }

    private static UnknownFieldSet fieldNumbered(int number) {
        return UnknownFieldSet.newBuilder().mergeVarintField(number, 1).build();
    }

    @Test
    void theShapeFollowsTheSchemaOfImportedFiles() throws DescriptorValidationException {
        assertThat(shapeWithImportedField(1))
                .isEqualTo(shapeWithImportedField(1))
                .isNotEqualTo(shapeWithImportedField(2));
    }

    private static long shapeWithImportedField(int number) throws DescriptorValidationException {
        FieldDescriptorProto.Builder units = FieldDescriptorProto.newBuilder()
                .setName("units")
                .setNumber(number)
                .setType(FieldDescriptorProto.Type.TYPE_INT32);
        FieldDescriptorProto.Builder line =
                FieldDescriptorProto.newBuilder().setName("line").setNumber(1).setTypeName("Line");
        FileDescriptor lines = FileDescriptor.buildFrom(file("Line", units).build(), new FileDescriptor[0]);
        FileDescriptor orders = FileDescriptor.buildFrom(
                file("Order", line).addDependency("Line").build(), new FileDescriptor[] {lines});
        return ProtobufCodec.of(DynamicMessage.getDefaultInstance(orders.findMessageTypeByName("Order")))
                .shape();
    }

    private static FileDescriptorProto.Builder file(String name, FieldDescriptorProto.Builder field) {
        return FileDescriptorProto.newBuilder()
                .setName(name)
                .addMessageType(DescriptorProto.newBuilder().setName(name).addField(field));
    }

    private static DescriptorProto nested(int depth) {
        DescriptorProto message = DescriptorProto.getDefaultInstance();
        for (int level = 0; level < depth; level++) {
            message = DescriptorProto.newBuilder().addNestedType(message).build();
        }
        return message;
    }
}
