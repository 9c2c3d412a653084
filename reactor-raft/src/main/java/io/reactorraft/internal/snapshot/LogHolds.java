package io.reactorraft.internal.snapshot;

import io.reactorraft.internal.stream.CommitStreams;
import java.util.function.LongSupplier;

/**
 * Keeps entries that a snapshot replaces from being compacted while a stream of commands is behind. A stream must not fill the disk, so
 * one that has fallen too far behind holds no entries.
 *
 * <p><b>Threads.</b> Any.
 */
final class LogHolds {
    /** Bytes of the log before the newest snapshot that are kept for them. */
    static final long MAX_HELD_BYTES = 256L << 20;

    private final CommitStreams streams;
    private final LongSupplier affordableBytes;
    private final LogTail tail = new LogTail();

    /** {@code affordableBytes} may set a lower limit. */
    LogHolds(CommitStreams streams, LongSupplier affordableBytes) {
        this.streams = streams;
        this.affordableBytes = affordableBytes;
    }

    /** So many bytes of the log were applied up to this index. */
    void applied(long index, long logBytes) {
        tail.applied(index, logBytes);
    }

    /** The index up to which the log may go, after a snapshot that was taken when so many bytes were applied. */
    long compactTo(long logBytes) {
        long most = Math.min(affordableBytes.getAsLong(), MAX_HELD_BYTES);
        return streams.oldestNeeded(tail.cut(logBytes, most)) - 1;
    }
}
