package io.reactorraft.wal;

/**
 * The disk space that the segments of a log need.
 *
 * @param bytes of each segment. If Chronicle's block is larger, the rest of the file is a hole
 * @param leftFreeBytes what a further segment must leave of the disk
 */
record SegmentSpace(int bytes, int leftFreeBytes) {

    static SegmentSpace durable(WalConfig config) {
        return new SegmentSpace(config.segmentBytes(), 0);
    }

    /** Half a block holds the largest record. What is left free takes the snapshot after which segments can go. */
    static SegmentSpace temporary(WalConfig config) {
        return new SegmentSpace(config.segmentBytes() / 2, config.segmentBytes() / 4);
    }

    /** What of each segment is kept for HardState, marks and configurations while the disk is full. */
    int spareBytes() {
        return bytes / 4;
    }
}
