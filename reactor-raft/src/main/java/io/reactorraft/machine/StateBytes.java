package io.reactorraft.machine;

import com.google.protobuf.ByteString;
import io.reactorraft.Codec;
import io.reactorraft.codec.ExactCodec;
import java.nio.ByteBuffer;
import java.util.Objects;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Turns a state into the buffers of a snapshot, and the buffers into bytes again. */
final class StateBytes {
    static final int BUFFER_BYTES = 64 * 1024;

    private StateBytes() {}

    /**
     * Also decodes the bytes, unless the codec has done so. A snapshot replaces the log, so an unreadable snapshot would lose the state at
     * the next start.
     */
    static <S> ByteBuffer encode(Codec<S> codec, S state) {
        ByteBuffer bytes = codec.encode(state);
        if (!(codec instanceof ExactCodec)) {
            Objects.requireNonNull(codec.decode(bytes.asReadOnlyBuffer()), "the codec decodes the state as null");
        }
        return bytes;
    }

    /** Emits at least one buffer, so that a state of no bytes differs from no state. */
    static Flux<ByteBuffer> split(ByteBuffer bytes) {
        int buffers = Math.max(0, bytes.remaining() - 1) / BUFFER_BYTES + 1;
        return Flux.range(0, buffers).map(number -> {
            int from = bytes.position() + number * BUFFER_BYTES;
            return bytes.slice(from, Math.min(BUFFER_BYTES, bytes.limit() - from));
        });
    }

    /** Is empty if no buffer arrives. */
    static Mono<ByteBuffer> join(Flux<ByteBuffer> buffers) {
        return buffers.map(ByteString::copyFrom).reduce(ByteString::concat).map(ByteString::asReadOnlyByteBuffer);
    }
}
