package io.reactorraft.wal;

/**
 * The disk space and cache memory that all groups of a log may use together. {@link WalConfig#cacheBytes} and
 * {@code RaftConfig.snapshotLogBytes} count for each group.
 *
 * @param diskBytes of the log's files. When they take three quarters of this, the groups with the oldest entries take snapshots. The
 *     budget grows to twice the size of all groups' latest snapshots, so that snapshots never cost more writing than the log. A log with
 *     one group has no budget. 16 segments, which is 1 GiB
 * @param cacheBytes of the newest entries in memory. Beyond it, the oldest entries of any group are read from the disk. 32 MiB, or four
 *     times {@link WalConfig#cacheBytes} if that is more
 */
public record LogBudget(long diskBytes, long cacheBytes) {
    static final int DEFAULT_SEGMENTS = 16;
    static final long DEFAULT_CACHE_BYTES = 32L << 20;

    /** A smaller budget would have every group take a snapshot for each segment. */
    private static final int FEWEST_SEGMENTS = 8;

    public LogBudget {
        SnapshotConfig.require(diskBytes >= 1, "diskBytes must be at least 1", diskBytes);
        SnapshotConfig.require(cacheBytes >= 0, "cacheBytes must not be negative", cacheBytes);
    }

    /** What suits a log of these sizes. */
    public static LogBudget of(WalConfig config) {
        long ofFourGroups = 4 * Math.min(config.cacheBytes(), Long.MAX_VALUE / 4);
        return new LogBudget(
                (long) DEFAULT_SEGMENTS * config.segmentBytes(), Math.max(DEFAULT_CACHE_BYTES, ofFourGroups));
    }

    public LogBudget withDiskBytes(long diskBytes) {
        return new LogBudget(diskBytes, cacheBytes);
    }

    public LogBudget withCacheBytes(long cacheBytes) {
        return new LogBudget(diskBytes, cacheBytes);
    }

    /** Refuses a budget that a log of these sizes cannot keep. */
    void check(WalConfig config) {
        SnapshotConfig.require(
                diskBytes >= (long) FEWEST_SEGMENTS * config.segmentBytes(),
                "diskBytes must hold " + FEWEST_SEGMENTS + " segments of " + config.segmentBytes()
                        + " bytes (segmentBytes)",
                diskBytes);
    }
}
