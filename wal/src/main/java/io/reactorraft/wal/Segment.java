package io.reactorraft.wal;

import java.nio.file.Path;

/**
 * A file of the log.
 *
 * @param cycle its place in the order of all segments, also across gaps
 * @param path where it lies
 * @param bytes up to where it takes the disk; 0 while that is not known
 */
record Segment(int cycle, Path path, long bytes) {

    Segment(int cycle, Path path) {
        this(cycle, path, 0);
    }

    /** The same file, which ends there. */
    Segment endingAt(long end) {
        return new Segment(cycle, path, end);
    }
}
