package io.reactorraft.wal;

import java.nio.file.Path;

/**
 * One file of the log.
 *
 * @param cycle the segment's number. Numbers increase, but may have gaps
 * @param bytes the disk space that the segment uses, or 0 if that is not known yet
 */
record Segment(int cycle, Path path, long bytes) {

    Segment(int cycle, Path path) {
        this(cycle, path, 0);
    }

    Segment endingAt(long end) {
        return new Segment(cycle, path, end);
    }
}
