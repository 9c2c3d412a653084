package io.reactorraft.wal;

/**
 * The disk space and cache memory that all groups of a log may use together. In contrast, {@link WalConfig#cacheBytes} and
 * {@code RaftConfig.snapshotLogBytes} apply to each group separately.
 *
 * @param diskBytes the budget for the log's files. At three quarters of it, the groups with the oldest entries take snapshots. The budget
 *     grows to twice the total size of the groups' latest snapshots, so that snapshots never cause more writes than the log. It does not
 *     apply to a log with one group. Defaults to 16 segments, which is 1 GiB
 * @param cacheBytes the budget for cached entries. Above it, the oldest entries of any group are evicted, and must be read from disk.
 *     Defaults to 32 MiB, or to four times {@link WalConfig#cacheBytes} if that is more
 */
public record LogBudget(long diskBytes, long cacheBytes) {
    static final int DEFAULT_SEGMENTS = 16;
    static final long DEFAULT_CACHE_BYTES = 32L << 20;

    /** The smallest disk limit, in segments. With a lower limit, every group would take a snapshot for each segment. */
    private static final int FEWEST_SEGMENTS = 8;

    public LogBudget {
        SnapshotConfig.require(diskBytes >= 1, "diskBytes must be at least 1", diskBytes);
        SnapshotConfig.require(cacheBytes >= 0, "cacheBytes must not be negative", cacheBytes);
    }

    /** Returns the default limits on disk space and cache memory for a log with the given settings. */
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

    void check(WalConfig config) {
        SnapshotConfig.require(
                diskBytes >= (long) FEWEST_SEGMENTS * config.segmentBytes(),
                "diskBytes must hold " + FEWEST_SEGMENTS + " segments of " + config.segmentBytes()
                        + " bytes (segmentBytes)",
                diskBytes);
    }
}
