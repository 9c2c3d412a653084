package io.reactorraft.wal;

import java.time.Duration;

/**
 * The limits of a snapshot store.
 *
 * @param chunkBytes the size of each read and write. Defaults to 1 MiB
 * @param maxStreams the number of snapshots that can be read or written concurrently, while others wait. Reads and writes may each use
 *     three quarters of the slots. A stream that stalls for a second releases its slot until it continues. Defaults to 16
 * @param maxQueued the number of reads, writes and other requests of one group that may wait. Defaults to 1,024
 * @param maxWait how long the content of a snapshot may stall before the write fails. Defaults to 30 s
 * @param reserveBytes the disk space that snapshots leave free for the log, but at most a tenth of the disk. Nothing is reserved if the log
 *     is already out of space. Defaults to 128 MiB, which is two segments
 */
public record SnapshotConfig(int chunkBytes, int maxStreams, int maxQueued, Duration maxWait, long reserveBytes) {
    private static final int SMALLEST_CHUNK = 4 << 10;
    private static final int LARGEST_CHUNK = 64 << 20;
    private static final SnapshotConfig DEFAULTS =
            new SnapshotConfig(1 << 20, 16, 1_024, Duration.ofSeconds(30), 128L << 20);

    public SnapshotConfig {
        require(
                chunkBytes >= SMALLEST_CHUNK && chunkBytes <= LARGEST_CHUNK,
                "chunkBytes must be 4 KiB to 64 MiB",
                chunkBytes);
        require(maxStreams >= 1, "maxStreams must be at least 1", maxStreams);
        require(maxQueued >= 1, "maxQueued must be at least 1", maxQueued);
        require(maxWait.compareTo(Duration.ofMillis(1)) >= 0, "maxWait must be at least 1 ms", maxWait);
        require(reserveBytes >= 0, "reserveBytes must not be negative", reserveBytes);
    }

    /** Returns the default settings, which suit a server. */
    public static SnapshotConfig defaults() {
        return DEFAULTS;
    }

    public SnapshotConfig withChunkBytes(int chunkBytes) {
        return new SnapshotConfig(chunkBytes, maxStreams, maxQueued, maxWait, reserveBytes);
    }

    public SnapshotConfig withMaxStreams(int maxStreams) {
        return new SnapshotConfig(chunkBytes, maxStreams, maxQueued, maxWait, reserveBytes);
    }

    public SnapshotConfig withMaxQueued(int maxQueued) {
        return new SnapshotConfig(chunkBytes, maxStreams, maxQueued, maxWait, reserveBytes);
    }

    public SnapshotConfig withMaxWait(Duration maxWait) {
        return new SnapshotConfig(chunkBytes, maxStreams, maxQueued, maxWait, reserveBytes);
    }

    public SnapshotConfig withReserveBytes(long reserveBytes) {
        return new SnapshotConfig(chunkBytes, maxStreams, maxQueued, maxWait, reserveBytes);
    }

    static void require(boolean valid, String rule, Object value) {
        if (!valid) {
            throw new IllegalArgumentException(rule + ", got " + value);
        }
    }
}
