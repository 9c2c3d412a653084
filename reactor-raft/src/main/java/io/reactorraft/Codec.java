package io.reactorraft;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;

/**
 * Turns a value into bytes and back. It is called on several threads at once, so it must have no state.
 *
 * <p>It must be able to read everything that a log or a snapshot still holds, whichever version of it wrote that.
 * {@code io.reactorraft.codec.ProtobufCodec} makes a codec for Protocol Buffers.
 */
public interface Codec<T> {

    /** Encodes a value. The buffer belongs to the caller from then on. */
    ByteBuffer encode(T value);

    /**
     * Encodes a command that is about to be proposed. A codec may refuse it here if it could not be decoded as it is: later,
     * that would halt every member. Results are encoded by {@link #encode}, when their command is applied already.
     */
    default ByteBuffer encodeCommand(T command) {
        return encode(command);
    }

    /** Decodes a value. The buffer is read-only, and valid only during the call: copy what is kept. */
    T decode(ByteBuffer bytes);

    /** Makes a codec of two functions. */
    static <T> Codec<T> of(Function<? super T, ByteBuffer> toBytes, Function<ByteBuffer, ? extends T> fromBytes) {
        return new Codec<>() {
            @Override
            public ByteBuffer encode(T value) {
                return toBytes.apply(value);
            }

            @Override
            public T decode(ByteBuffer bytes) {
                return fromBytes.apply(bytes);
            }
        };
    }

    /** Bytes as they are. */
    static Codec<byte[]> bytes() {
        return of(ByteBuffer::wrap, Codec::copy);
    }

    /** Text as UTF-8. */
    static Codec<String> utf8() {
        return of(
                text -> ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)),
                buffer -> StandardCharsets.UTF_8.decode(buffer).toString());
    }

    /** A long as eight bytes, the highest first. */
    static Codec<Long> int64() {
        return of(value -> ByteBuffer.allocate(Long.BYTES).putLong(value).flip(), ByteBuffer::getLong);
    }

    private static byte[] copy(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }
}
