package io.reactorraft.wal;

import io.reactorraft.wal.internal.groups.GroupLogs;
import java.time.Duration;

/**
 * The sizes of a log. Each is a bound that is kept, and named in the error where it is reached.
 *
 * @param segmentBytes a segment is one mapped block of this size; a record takes a quarter of it at most. 64 MiB
 * @param cacheBytes how much of the newest entries each group keeps in memory at most. 8 MiB. {@link LogBudget} bounds all groups
 *     together
 * @param maxQueuedWrites appends, marks and compactions of one group that may wait for the log's thread. 1,024: a node has
 *     far fewer outstanding, so that none meets this limit because of others that share the log
 * @param maxQueuedReads reads that may wait for the reading thread. 65,536, as many as all members of 1,024 groups may have
 *     at a time
 * @param slowSync a sync that takes longer is warned about: elections are not far. 1 s
 * @param syncEntries whether entries are durable before they are acknowledged. On. Off, the system writes them when it likes: a
 *     process that is killed loses nothing, a machine that loses power what was acknowledged last, and with it perhaps the
 *     group's agreement. Terms, votes, marks of snapshots and each full segment are synced even so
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

    /** No segment is longer, with what Chronicle adds to it. */
    static final long MAX_FILE_BYTES = LARGEST_SEGMENT + LARGEST_SEGMENT / 4 + (1 << 20);

    /** What a document needs beside its records: Chronicle's own header and room to align it. */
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

    /** What suits a server. */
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
     * How much disk the log takes at most, once what is let go of is removed.
     *
     * <p>Beside what is needed: what shares the oldest segment with it, the segment that is written, the one prepared after
     * it, and in each an eighth for its head and a largest record that did not fit at its end.
     *
     * @param neededBytes of entries that are still needed, by all groups, with {@value RecordLayout#OVERHEAD} bytes for each:
     *     since the older of the two snapshots kept, and those kept for followers
     * @param largestEntryBytes of any entry
     */
    public long maxDiskBytes(long neededBytes, int largestEntryBytes) {
        long filled = segmentBytes / 8 * 7L - RecordLayout.sizeOf(largestEntryBytes);
        return (neededBytes / filled + 4) * segmentBytes;
    }

    /** Without syncs of entries, and with the smallest block that holds such an entry. */
    WalConfig temporary(long largestEntryBytes) {
        WalConfig small = withSyncEntries(false).withSegmentBytes(Math.min(segmentBytes, TEMPORARY_BLOCK));
        while (small.maxPayloadBytes() < largestEntryBytes && small.segmentBytes < segmentBytes) {
            small = small.withSegmentBytes(2 * small.segmentBytes);
        }
        return small;
    }

    /** The largest document, and so the largest record: what Chronicle maps beyond a block is a quarter of it. */
    int maxDocumentBytes() {
        return segmentBytes / 4 - DOCUMENT_OVERHEAD;
    }

    /** The largest payload that a record can have, and so the largest entry. */
    int maxPayloadBytes() {
        return maxDocumentBytes() - RecordLayout.PAYLOAD;
    }

    /** What the heads of a segment may take together, so that a new segment always has room for entries. */
    int maxHeadBytes() {
        return segmentBytes / 2;
    }

    /** What the ids of deleted groups may take beside the heads. */
    int maxDeletedBytes() {
        return segmentBytes / 16;
    }
}
