package io.reactorraft.internal.state;

import io.reactorraft.spi.SnapshotStore;
import java.nio.ByteBuffer;
import reactor.core.publisher.Flux;

/**
 * Refuses a buffer of a snapshot while it is written, if a later reader could not load it. Snapshot stores and
 * transports carry buffers of up to {@link SnapshotStore#MAX_BUFFER_BYTES}. That covers every state that a database can
 * hold, since each group begins with a snapshot of the saved state.
 */
public final class BufferLimits {

    private BufferLimits() {}

    /** Limits the content of a snapshot that a member takes. */
    public static Flux<ByteBuffer> ofSnapshot(Flux<ByteBuffer> content) {
        return limit(content, SnapshotStore.MAX_BUFFER_BYTES);
    }

    /** Limits what one state machine writes to a backup, so that a group can be founded with that backup. */
    public static Flux<ByteBuffer> ofBackup(String part, Flux<ByteBuffer> buffers) {
        int framing = part.isEmpty() ? 0 : SnapshotContent.MAX_PIECE_HEAD_BYTES;
        return limit(buffers, SnapshotStore.MAX_BUFFER_BYTES - framing);
    }

    private static Flux<ByteBuffer> limit(Flux<ByteBuffer> buffers, int maxBytes) {
        return buffers.doOnNext(buffer -> {
            if (buffer.remaining() > maxBytes) {
                throw new IllegalArgumentException("a snapshot's buffer has " + buffer.remaining() + " bytes, and "
                        + maxBytes + " are the limit; emit smaller ones");
            }
        });
    }
}
