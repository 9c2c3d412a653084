package io.reactorraft.wal;

import io.reactorraft.wal.internal.groups.GroupLogs;
import java.time.Duration;

/**
 * The settings of a log. An error that is caused by one of these limits names that limit.
 *
 * @param segmentBytes the size of each memory-mapped segment file. A record can use at most a quarter of it. Defaults to 64 MiB
 * @param cacheBytes the maximum size of each group's cache of recent entries. {@link LogBudget} limits the total. Defaults to 8 MiB
 * @param maxQueuedWrites the number of appends, snapshot records and compactions of one group that may wait for the log's thread. Defaults
 *     to 1,024. A node has far fewer outstanding, and other groups on the same log do not count towards its limit
 * @param maxQueuedReads the number of reads that may wait for the reading thread. Defaults to 65,536, which is enough for all members of
 *     1,024 groups
 * @param slowSync an fsync that takes longer is logged as a warning, because slow fsyncs can cause elections. Defaults to 1 s
 * @param syncEntries whether entries are fsynced before they are acknowledged. Defaults to true. If false, a killed process still loses
 *     nothing, but a power failure can lose acknowledged entries and make the members diverge. Terms, votes, snapshot records and full
 *     segments are always fsynced
 */
public record WalConfig(
        int segmentBytes,
        long cacheBytes,
        int maxQueuedWrites,
        int maxQueuedReads,
        Duration slowSync,
        boolean syncEntries) {

    private static final int SMALLEST_SEGMENT = 256 << 10;
    private static final int LARGEST_SEGMENT = 1 << 30;
    private static final int TEMPORARY_BLOCK = 8 << 20;

    /** The maximum size of a segment file, including what Chronicle adds. */
    static final long MAX_FILE_BYTES = LARGEST_SEGMENT + LARGEST_SEGMENT / 4 + (1 << 20);

    /** The space that a document (a batch of records) needs for Chronicle's header and for alignment. */
    private static final int DOCUMENT_OVERHEAD = 64;

    private static final WalConfig DEFAULTS =
            new WalConfig(64 << 20, 8L << 20, 1_024, 64 * GroupLogs.MAX_GROUPS, Duration.ofSeconds(1), true);

    public WalConfig {
        SnapshotConfig.require(
                segmentBytes >= SMALLEST_SEGMENT
                        && segmentBytes <= LARGEST_SEGMENT
                        && Integer.bitCount(segmentBytes) == 1,
                "segmentBytes must be a power of two from 256 KiB to 1 GiB",
                segmentBytes);
        SnapshotConfig.require(cacheBytes >= 0, "cacheBytes must not be negative", cacheBytes);
        SnapshotConfig.require(maxQueuedWrites >= 1, "maxQueuedWrites must be at least 1", maxQueuedWrites);
        SnapshotConfig.require(maxQueuedReads >= 1, "maxQueuedReads must be at least 1", maxQueuedReads);
        SnapshotConfig.require(!slowSync.isNegative(), "slowSync must not be negative", slowSync.toMillis());
    }

    /** Returns the default settings, which suit a server. */
    public static WalConfig defaults() {
        return DEFAULTS;
    }

    public WalConfig withSegmentBytes(int segmentBytes) {
        return new WalConfig(segmentBytes, cacheBytes, maxQueuedWrites, maxQueuedReads, slowSync, syncEntries);
    }

    public WalConfig withCacheBytes(long cacheBytes) {
        return new WalConfig(segmentBytes, cacheBytes, maxQueuedWrites, maxQueuedReads, slowSync, syncEntries);
    }

    public WalConfig withMaxQueuedWrites(int maxQueuedWrites) {
        return new WalConfig(segmentBytes, cacheBytes, maxQueuedWrites, maxQueuedReads, slowSync, syncEntries);
    }

    public WalConfig withMaxQueuedReads(int maxQueuedReads) {
        return new WalConfig(segmentBytes, cacheBytes, maxQueuedWrites, maxQueuedReads, slowSync, syncEntries);
    }

    public WalConfig withSlowSync(Duration slowSync) {
        return new WalConfig(segmentBytes, cacheBytes, maxQueuedWrites, maxQueuedReads, slowSync, syncEntries);
    }

    public WalConfig withSyncEntries(boolean syncEntries) {
        return new WalConfig(segmentBytes, cacheBytes, maxQueuedWrites, maxQueuedReads, slowSync, syncEntries);
    }

    /**
     * Returns the maximum disk usage of the log after compacted segments have been deleted.
     *
     * <p>The result includes the compacted part of the oldest segment, the current segment, and the preallocated one. In each segment, it
     * allows an eighth for the header, and unused space at the end for the largest record.
     *
     * @param neededBytes the size of the entries that all groups still need, plus {@value RecordLayout#OVERHEAD} bytes for each entry.
     *     These are the entries after the older of the two retained snapshots, and the entries retained for followers
     * @param largestEntryBytes the size of the largest entry
     */
    public long maxDiskBytes(long neededBytes, int largestEntryBytes) {
        long filled = segmentBytes / 8 * 7L - RecordLayout.sizeOf(largestEntryBytes);
        return (neededBytes / filled + 4) * segmentBytes;
    }

    /** Returns the settings for a temporary log: no fsync of entries, and small segments that can still hold the largest entry. */
    WalConfig temporary(long largestEntryBytes) {
        WalConfig small = withSyncEntries(false).withSegmentBytes(Math.min(segmentBytes, TEMPORARY_BLOCK));
        while (small.maxPayloadBytes() < largestEntryBytes && small.segmentBytes < segmentBytes) {
            small = small.withSegmentBytes(2 * small.segmentBytes);
        }
        return small;
    }

    /** The maximum size of a batch of records, and so of one record. It must fit the overlap of Chronicle's mappings, a quarter segment. */
    int maxDocumentBytes() {
        return segmentBytes / 4 - DOCUMENT_OVERHEAD;
    }

    /** The largest payload that a record can have, and so the largest entry. */
    int maxPayloadBytes() {
        return maxDocumentBytes() - RecordLayout.PAYLOAD;
    }

    /** The maximum total size of the group states in a segment header, which ensures that a new segment has space for entries. */
    int maxHeadBytes() {
        return segmentBytes / 2;
    }

    /** The additional space in a segment header for the ids of deleted groups. */
    int maxDeletedBytes() {
        return segmentBytes / 16;
    }
}
