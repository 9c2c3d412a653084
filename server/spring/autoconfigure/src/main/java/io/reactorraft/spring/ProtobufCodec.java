package io.reactorraft.spring;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.reactorraft.Codec;
import java.nio.ByteBuffer;

/** Writes messages of Protocol Buffers. */
public final class ProtobufCodec<T extends MessageLite> implements Codec<T> {
    private final T prototype;

    private ProtobufCodec(T prototype) {
        this.prototype = prototype;
    }

    /** The codec of a message, for instance {@code ProtobufCodec.of(Order.getDefaultInstance())}. */
    public static <T extends MessageLite> ProtobufCodec<T> of(T prototype) {
        return new ProtobufCodec<>(prototype);
    }

    @Override
    public ByteBuffer encode(T value) {
        return ByteBuffer.wrap(value.toByteArray());
    }

    @Override
    @SuppressWarnings("unchecked") // the parser of a message makes messages of its type
    public T decode(ByteBuffer bytes) {
        try {
            return (T) prototype.getParserForType().parseFrom(bytes);
        } catch (InvalidProtocolBufferException unreadable) {
            throw new IllegalArgumentException(
                    "no " + prototype.getClass().getName() + ": " + unreadable.getMessage(), unreadable);
        }
    }
}
