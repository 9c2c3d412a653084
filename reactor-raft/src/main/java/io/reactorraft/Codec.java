package io.reactorraft;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;

/**
 * Converts a value to bytes and back. A codec is called concurrently, so it must be stateless.
 *
 * <p>A codec must be able to decode everything that is still in a log or a snapshot, including what its earlier
 * versions wrote. For Protocol Buffers, use {@code io.reactorraft.codec.ProtobufCodec}.
 */
public interface Codec<T> {

    /** Encodes a value. The caller takes ownership of the returned buffer. */
    ByteBuffer encode(T value);

    /**
     * Encodes a command that is about to be proposed. A codec may reject a command here that it could not decode correctly, because every
     * member stops applying entries if a committed command cannot be decoded. Results are encoded with {@link #encode} instead, after their
     * command has been applied.
     */
    default ByteBuffer encodeCommand(T command) {
        return encode(command);
    }

    /** Decodes a value. The buffer is read-only and valid only during the call, so copy any bytes that you keep. */
    T decode(ByteBuffer bytes);

    /**
     * Decodes a value that is only handed to a caller: the result of a command, or a value that is read from a map. The replicated state
     * does not depend on it, so a codec may ignore what a newer release of the application has added, where {@link #decode} must fail.
     */
    default T decodeResult(ByteBuffer bytes) {
        return decode(bytes);
    }

    /** Creates a codec from an encoding function and a decoding function. */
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

    /** Returns a codec that leaves bytes unchanged. */
    static Codec<byte[]> bytes() {
        return of(ByteBuffer::wrap, Codec::copy);
    }

    /** Returns a codec that encodes strings as UTF-8. */
    static Codec<String> utf8() {
        return of(
                text -> ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)),
                buffer -> new String(copy(buffer), StandardCharsets.UTF_8));
    }

    /** Returns a codec that encodes a long as eight bytes in big-endian order. */
    static Codec<Long> int64() {
        return of(value -> ByteBuffer.allocate(Long.BYTES).putLong(value).flip(), ByteBuffer::getLong);
    }

    private static byte[] copy(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }
}
