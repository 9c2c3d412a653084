package io.reactorraft.codec;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;

/**
 * Encodes Protocol Buffers messages, and rejects a message that it could not decode again. Commands may be nested 100
 * levels deep, which is Protobuf's default limit. Other messages, such as a state, may be nested 1,000 levels deep.
 *
 * <p>A command is held back while a member does not know one of its fields or enum values. Messages of the lite runtime have no descriptors, so the codec cannot detect changes to their schema.
 */
public final class ProtobufCodec<T extends MessageLite> implements EvolvingCodec<T> {
    /** The deepest nesting that is read. The parser recurses, so the depth must be limited. */
    private static final int MAX_DEPTH = 1_000;

    private final T prototype;

    private ProtobufCodec(T prototype) {
        this.prototype = prototype;
    }

    /** Returns a codec for a message type, for example {@code ProtobufCodec.of(Order.getDefaultInstance())}. */
    public static <T extends MessageLite> ProtobufCodec<T> of(T prototype) {
        return new ProtobufCodec<>(prototype);
    }

    /** Like {@link #of}, but only for messages with descriptors, so that the compiler ensures that changes of the schema are detected. */
    public static <T extends Message> ProtobufCodec<T> strict(T prototype) {
        return new ProtobufCodec<>(prototype);
    }

    @Override
    public String describe() {
        return prototype instanceof Message message
                ? ProtobufSchema.describe(message.getDescriptorForType())
                : "protobuf lite";
    }

    @Override
    public Function<ByteBuffer, List<String>> unreadableParts(String description) {
        ProtobufSchema other = ProtobufSchema.parse(description);
        return command -> other != null && decode(command) instanceof Message message
                ? other.unreadableParts(message)
                : List.of();
    }

    @Override
    public ByteBuffer encode(T value) {
        byte[] bytes = value.toByteArray();
        decode(ByteBuffer.wrap(bytes));
        return ByteBuffer.wrap(bytes);
    }

    @Override
    public ByteBuffer encodeCommand(T command) {
        byte[] bytes = command.toByteArray();
        parse(CodedInputStream.newInstance(bytes));
        return ByteBuffer.wrap(bytes);
    }

    @Override
    public T decode(ByteBuffer bytes) {
        CodedInputStream input = CodedInputStream.newInstance(bytes);
        input.setRecursionLimit(MAX_DEPTH);
        return parse(input);
    }

    @SuppressWarnings("unchecked") // the parser of a message makes messages of its type
    private T parse(CodedInputStream input) {
        try {
            T message = (T) prototype.getParserForType().parseFrom(input);
            input.checkLastTagWas(0);
            return message;
        } catch (InvalidProtocolBufferException unreadable) {
            throw new IllegalArgumentException(
                    "no " + prototype.getClass().getName() + ": " + unreadable.getMessage(), unreadable);
        }
    }
}
