package io.reactorraft.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Field;
import com.google.protobuf.Type;
import com.google.protobuf.UnknownFieldSet;
import io.reactorraft.Codec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;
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
        Function<ByteBuffer, List<String>> unreadable = types.unreadableParts(types.describe());
        Field.Builder field = Field.newBuilder().setKind(Field.Kind.TYPE_BOOL);
        assertThat(unreadable.apply(
                        types.encodeCommand(Type.newBuilder().addFields(field).build())))
                .isEmpty();

        field.setKindValue(99)
                .setUnknownFields(
                        UnknownFieldSet.newBuilder().mergeVarintField(77, 1).build());
        ByteBuffer later = types.encodeCommand(
                Type.newBuilder().addFields(field).addFields(field).build());

        assertThat(unreadable.apply(later.duplicate())).containsExactly("fields.#77", "fields.kind");
        assertThat(types.unreadableParts("").apply(later.duplicate())).isEmpty();
    }

    @Test
    void aFieldIsKnownByItsNumberAndItsType() throws DescriptorValidationException {
        Descriptor order = order("units", 1, FieldDescriptorProto.Type.TYPE_INT64);

        assertThat(unreadable(order, 1L << 40, order("count", 1, FieldDescriptorProto.Type.TYPE_INT64)))
                .isEmpty();
        assertThat(unreadable(order, 7, order("units", 1, FieldDescriptorProto.Type.TYPE_INT32)))
                .isEmpty();
        assertThat(unreadable(order, 1L << 40, order("units", 1, FieldDescriptorProto.Type.TYPE_INT32)))
                .containsExactly("line.units");
        assertThat(unreadable(order, 7, order("units", 1, FieldDescriptorProto.Type.TYPE_SINT64)))
                .containsExactly("line.units");
        assertThat(unreadable(order, 7, order("units", 2, FieldDescriptorProto.Type.TYPE_INT64)))
                .containsExactly("line.units");
    }

    /** The log stores it. */
    @Test
    void theDescriptionKeepsItsForm() throws DescriptorValidationException {
        assertThat(codecOf(order("units", 3, FieldDescriptorProto.Type.TYPE_INT64))
                        .describe())
                .isEqualTo("protobuf 1\n0.1 1\n1.3 INT64\n");
    }

    private static List<String> unreadable(Descriptor order, long units, Descriptor other) {
        Descriptor line = order.findFieldByNumber(1).getMessageType();
        DynamicMessage command = DynamicMessage.newBuilder(order)
                .setField(
                        order.findFieldByNumber(1),
                        DynamicMessage.newBuilder(line)
                                .setField(line.getFields().get(0), units)
                                .build())
                .build();
        return codecOf(order)
                .unreadableParts(codecOf(other).describe())
                .apply(codecOf(order).encodeCommand(command));
    }

    private static ProtobufCodec<DynamicMessage> codecOf(Descriptor type) {
        return ProtobufCodec.of(DynamicMessage.getDefaultInstance(type));
    }

    /** An order whose line is of an imported file, and has this field. */
    private static Descriptor order(String name, int number, FieldDescriptorProto.Type type)
            throws DescriptorValidationException {
        FieldDescriptorProto.Builder units = FieldDescriptorProto.newBuilder()
                .setName(name)
                .setNumber(number)
                .setType(type);
        FieldDescriptorProto.Builder line =
                FieldDescriptorProto.newBuilder().setName("line").setNumber(1).setTypeName("Line");
        FileDescriptor lines = FileDescriptor.buildFrom(file("Line", units).build(), new FileDescriptor[0]);
        return FileDescriptor.buildFrom(
                        file("Order", line).addDependency("Line").build(), new FileDescriptor[] {lines})
                .findMessageTypeByName("Order");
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
