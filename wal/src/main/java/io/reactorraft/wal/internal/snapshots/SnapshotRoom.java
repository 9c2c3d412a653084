package io.reactorraft.wal.internal.snapshots;

import io.reactorraft.spi.LogStore;
import io.reactorraft.wal.internal.files.Disk;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Limits the disk space that a snapshot may fill. The log needs room for its next segments. Without this limit, a state
 * that does not fit would stop all writes at each attempt at a snapshot. If the log has no room anyway, nothing is
 * reserved for it, because a snapshot is the way to free space.
 */
record SnapshotRoom(Path directory, long reserveBytes, Disk disk, LogStore log) {

    /** On a small disk the reserve is this part of it at most. */
    private static final int LEAST_PART = 10;

    /**
     * Refuses to begin what is not going to fit, or to go on if the rest is the log's.
     *
     * @param expectedBytes what the snapshot is about to take; 0: nothing is known, or some of it is written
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

    /** How many bytes more would have to be free; 0 or less if there is enough. */
    long missing(long expectedBytes) throws IOException {
        return expectedBytes + kept() - disk.usableBytes(directory);
    }

    private long kept() throws IOException {
        return log.isFull() ? 0 : reserve(reserveBytes, disk.totalBytes(directory));
    }

    /** The reserve on a disk of this size. */
    static long reserve(long wantedBytes, long totalBytes) {
        return Math.min(wantedBytes, totalBytes / LEAST_PART);
    }
}
