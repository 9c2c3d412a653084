package io.reactorraft.server.store;

import io.reactorraft.coordination.internal.store.Change;
import io.reactorraft.coordination.internal.store.proto.Settings;
import io.reactorraft.coordination.internal.store.proto.SettingsChange;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The defaults and limits of the store's replicated settings. The results of commands depend on these settings, so they
 * are changed by log entries and are equal on all replicas. Never change a constant here without a new version of the
 * rules.
 */
public final class StoreSettings {

    /** The highest version of the rules that this code knows. */
    static final int HIGHEST_VERSION = 1;

    /** The default settings, which hold until an entry changes them. */
    public static final Settings AT_FIRST = Settings.newBuilder()
            .setVersion(1)
            .setQuotaBytes(256L << 20)
            .setHistory(50_000)
            .setIdempotencyWindowMillis(Duration.ofMinutes(10).toMillis())
            .build();

    private static final long LEAST_QUOTA = 1L << 20;
    private static final long LARGEST_QUOTA = 1L << 40;
    private static final long LEAST_HISTORY = 1_000;
    private static final long LARGEST_HISTORY = 10_000_000;
    private static final Duration LEAST_WINDOW = Duration.ofSeconds(1);
    private static final Duration LARGEST_WINDOW = Duration.ofHours(24);

    /** The history takes a quarter of the quota, on top of it. */
    private static final int QUOTA_TO_HISTORY = 4;

    /**
     * The bytes of quota for each remembered result. A result takes at most 67 bytes in memory and about 50 in a
     * snapshot, so all results together take less than the quota.
     */
    private static final int QUOTA_TO_REMEMBERED = 96;

    /** The limit on remembered results, however large the quota is. */
    private static final long MAX_REMEMBERED = 1L << 28;

    private StoreSettings() {}

    /** The reason why a setting cannot be changed. */
    public record Refusal(String field, String detail) {}

    /** Returns why the change is invalid under the current settings, or null if it is valid. */
    public static @Nullable Refusal refusal(Settings current, SettingsChange change) {
        if (change.hasVersion()
                && (change.getVersion() < current.getVersion() || change.getVersion() > HIGHEST_VERSION)) {
            return new Refusal(
                    "version",
                    "it is " + current.getVersion() + ", only rises, and this version of the server knows "
                            + HIGHEST_VERSION);
        }
        if (change.hasQuotaBytes() && isOutside(change.getQuotaBytes(), LEAST_QUOTA, LARGEST_QUOTA)) {
            return new Refusal("quota", "must be 1MiB to 1TiB");
        }
        if (change.hasHistory() && isOutside(change.getHistory(), LEAST_HISTORY, LARGEST_HISTORY)) {
            return new Refusal("history", "must be " + LEAST_HISTORY + " to " + LARGEST_HISTORY + " revisions");
        }
        if (change.hasIdempotencyWindowMillis()
                && isOutside(change.getIdempotencyWindowMillis(), LEAST_WINDOW.toMillis(), LARGEST_WINDOW.toMillis())) {
            return new Refusal("idempotencyWindow", "must be 1s to 24h");
        }
        return null;
    }

    private static boolean isOutside(long value, long least, long largest) {
        return value < least || value > largest;
    }

    static Settings changed(Settings current, SettingsChange change) {
        return current.toBuilder()
                .setVersion(change.hasVersion() ? change.getVersion() : current.getVersion())
                .setQuotaBytes(change.hasQuotaBytes() ? change.getQuotaBytes() : current.getQuotaBytes())
                .setHistory(change.hasHistory() ? change.getHistory() : current.getHistory())
                .setIdempotencyWindowMillis(
                        change.hasIdempotencyWindowMillis()
                                ? change.getIdempotencyWindowMillis()
                                : current.getIdempotencyWindowMillis())
                .build();
    }

    /**
     * Estimates the heap that a full store needs, without the remembered results. A tree of many small entries has long
     * paths. A change then takes up to twice its counted size, so a long history needs more than its share of the
     * quota.
     */
    public static long heapBytes(long quotaBytes, long history) {
        long historyBytes = quotaBytes / QUOTA_TO_HISTORY;
        long changes = Math.min(history, historyBytes / Change.OVERHEAD_BYTES);
        return quotaBytes + historyBytes + Math.max(0, changes - AT_FIRST.getHistory()) * Change.OVERHEAD_BYTES;
    }

    static long maxHistoryBytes(Settings settings) {
        return settings.getQuotaBytes() / QUOTA_TO_HISTORY;
    }

    static long maxRemembered(Settings settings) {
        return Math.min(MAX_REMEMBERED, settings.getQuotaBytes() / QUOTA_TO_REMEMBERED);
    }
}
