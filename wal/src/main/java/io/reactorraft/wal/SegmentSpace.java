package io.reactorraft.wal;

import java.util.function.LongSupplier;

/**
 * The disk space that the segments of a log need.
 *
 * @param bytes the size of each segment. If Chronicle's block size is larger, the rest of the file is sparse
 * @param leftFreeBytes the disk space that must remain free after another segment is allocated
 */
record SegmentSpace(int bytes, LongSupplier leftFreeBytes) {

    static SegmentSpace durable(WalConfig config, LongSupplier leftFreeBytes) {
        return new SegmentSpace(config.segmentBytes(), leftFreeBytes);
    }

    /**
     * Sizes a temporary log. Half of a Chronicle block is enough for the largest record. The free space is for the snapshot that allows old
     * segments to be deleted.
     */
    static SegmentSpace temporary(WalConfig config) {
        return new SegmentSpace(config.segmentBytes() / 2, () -> config.segmentBytes() / 4);
    }

    /** The part of a segment that is reserved for HardState, snapshot records and membership changes while the disk is full. */
    int spareBytes() {
        return bytes / 4;
    }
}
