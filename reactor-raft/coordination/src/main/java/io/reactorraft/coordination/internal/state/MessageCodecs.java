package io.reactorraft.coordination.internal.state;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.reactorraft.Codec;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/** Encodes the commands and results of the coordination. */
final class MessageCodecs {
    private MessageCodecs() {}

    static <T extends MessageLite> Codec<T> of(Parser<T> parser) {
        return Codec.of(message -> ByteBuffer.wrap(message.toByteArray()), bytes -> {
            try {
                return parser.parseFrom(bytes);
            } catch (InvalidProtocolBufferException unreadable) {
                throw new UncheckedIOException("a command or result of the coordination cannot be read", unreadable);
            }
        });
    }
}
