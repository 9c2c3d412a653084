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

    /** The largest buffer that releases up to 0.6 can store, read and receive. */
    public static final int PORTABLE_BUFFER_BYTES = 16 << 20;

    private BufferLimits() {}

    /**
     * Limits the content of a snapshot that a member takes. A fixed member writes nothing that would prevent a rollback:
     * its log keeps all writes if the snapshot fails. A member of a self-managing group never opens its files again.
     */
    public static Flux<ByteBuffer> ofSnapshot(Flux<ByteBuffer> content, boolean isSelfManaged) {
        return limit(content, isSelfManaged ? SnapshotStore.MAX_BUFFER_BYTES : PORTABLE_BUFFER_BYTES);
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
