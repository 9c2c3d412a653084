package io.reactorraft.codec;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Encodes Protocol Buffers messages, and rejects a message that it could not decode again. Commands may be nested 100
 * levels deep, which is Protobuf's default limit. Other messages, such as a state, may be nested 1,000 levels deep.
 *
 * <p>Messages of the lite runtime have no descriptors, so the codec cannot detect changes to their schema.
 */
public final class ProtobufCodec<T extends MessageLite> implements EvolvingCodec<T> {
    /** The deepest nesting that is read. The parser recurses, so the depth must be limited. */
    private static final int MAX_DEPTH = 1_000;

    private final T prototype;
    private final boolean isStrict;

    private ProtobufCodec(T prototype, boolean isStrict) {
        this.prototype = prototype;
        this.isStrict = isStrict;
    }

    /** Returns a codec for a message type, for example {@code ProtobufCodec.of(Order.getDefaultInstance())}. */
    public static <T extends MessageLite> ProtobufCodec<T> of(T prototype) {
        return new ProtobufCodec<>(prototype, false);
    }

    /**
     * Returns a codec that rejects a command while a member does not know one of its fields or enum values.
     * {@link EvolvingCodec} describes which members are not asked.
     */
    public static <T extends Message> ProtobufCodec<T> strict(T prototype) {
        return new ProtobufCodec<>(prototype, true);
    }

    @Override
    public boolean isStrict() {
        return isStrict;
    }

    @Override
    public long shape() {
        return prototype instanceof Message message ? ProtobufSchema.shape(message) : 0;
    }

    @Override
    public List<String> unknownProperties(ByteBuffer command) {
        return decode(command.duplicate()) instanceof Message message
                ? ProtobufSchema.unknownParts(message)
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
