package io.reactorraft.wal.internal.snapshots;

import io.reactorraft.spi.LogStore;
import io.reactorraft.wal.internal.files.Disk;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Limits the disk space that snapshots may use, so that the log has space for its next segments. Otherwise, a state that does not fit would
 * stop all writes at every snapshot attempt. If the log is already out of space, nothing is reserved, because only a snapshot can free
 * space.
 */
record SnapshotRoom(Path directory, long reserveBytes, Disk disk, LogStore log) {

    /** The space that snapshots leave free for the log is at most the disk size divided by this number. */
    private static final int LEAST_PART = 10;

    /**
     * Throws if the snapshot would use space that is reserved for the log.
     *
     * @param expectedBytes the expected size of the snapshot, or 0 if it is unknown or writing has already started
     */
    void check(long expectedBytes) throws IOException {
        if (missing(expectedBytes) > 0) {
            throw new IOException("there is no room for a snapshot in " + directory + ": "
                    + disk.usableBytes(directory) + " bytes are free, and " + kept()
                    + " are kept for the log"
                    + (expectedBytes == 0 ? "" : "; it takes about " + expectedBytes)
                    + ". Free some, or enlarge the disk");
        }
    }

    /** Returns how many more bytes must be free, or a value of at most 0 if there is enough space. */
    long missing(long expectedBytes) throws IOException {
        return expectedBytes + kept() - disk.usableBytes(directory);
    }

    private long kept() throws IOException {
        return log.isFull() ? 0 : reserve(reserveBytes, disk.totalBytes(directory));
    }

    static long reserve(long wantedBytes, long totalBytes) {
        return Math.min(wantedBytes, totalBytes / LEAST_PART);
    }
}
