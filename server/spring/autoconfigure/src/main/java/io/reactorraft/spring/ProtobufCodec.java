package io.reactorraft.spring;

import com.google.protobuf.MessageLite;
import io.reactorraft.Codec;
import java.nio.ByteBuffer;

/**
 * Writes messages of Protocol Buffers.
 *
 * @deprecated Use {@link io.reactorraft.codec.ProtobufCodec}, which writes the same bytes and needs no Spring.
 */
@Deprecated(since = "0.7")
public final class ProtobufCodec<T extends MessageLite> implements Codec<T> {
    private final Codec<T> codec;

    private ProtobufCodec(T prototype) {
        this.codec = io.reactorraft.codec.ProtobufCodec.of(prototype);
    }

    /** Returns a codec for a message type, for example {@code ProtobufCodec.of(Order.getDefaultInstance())}. */
    public static <T extends MessageLite> ProtobufCodec<T> of(T prototype) {
        return new ProtobufCodec<>(prototype);
    }

    @Override
    public ByteBuffer encode(T value) {
        return codec.encode(value);
    }

    @Override
    public ByteBuffer encodeCommand(T command) {
        return codec.encodeCommand(command);
    }

    @Override
    public T decode(ByteBuffer bytes) {
        return codec.decode(bytes);
    }
}
