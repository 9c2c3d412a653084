package io.reactorraft.coordination.table;

import io.reactorraft.Codec;
import java.time.Duration;
import java.util.function.Function;

/**
 * The settings of {@link Tables}. Give all instances the same.
 *
 * @param codecs returns the codec for a class of rows, results, requests, payloads or events, or throws an
 *     {@link IllegalArgumentException}. It is asked once for each class
 * @param quotaBytes what all rows, timers, events and idempotency keys may take in the heap. Beyond it, a transaction of this instance is
 *     refused if it would need more room. See {@link #QUOTA_BY_HEAPS}
 * @param idempotencyWindow how long {@link Tables#once} keeps a result, from a second to 365 days
 */
public record TableSettings(Function<Class<?>, Codec<?>> codecs, long quotaBytes, Duration idempotencyWindow) {

    /** The quota is a quarter of the smallest heap among the members, and at least 64 MiB. It never shrinks, except to 64 MiB beside a member of release 0.8. */
    public static final long QUOTA_BY_HEAPS = -1;

    /** {@link #QUOTA_BY_HEAPS}, a window of an hour, and codecs only for {@code String} and {@code Long}. */
    public static final TableSettings DEFAULTS = new TableSettings(
                    TableSettings::noCodec, QUOTA_BY_HEAPS, Duration.ofHours(1))
            .withCodec(String.class, Codec.utf8())
            .withCodec(Long.class, Codec.int64());

    public TableSettings {
        if (quotaBytes < 1 && quotaBytes != QUOTA_BY_HEAPS) {
            throw new IllegalArgumentException("the quota of the tables must be positive, got " + quotaBytes);
        }
        if (idempotencyWindow.compareTo(Duration.ofSeconds(1)) < 0
                || idempotencyWindow.compareTo(Duration.ofDays(365)) > 0) {
            throw new IllegalArgumentException(
                    "the idempotency window must be a second to 365 days, got " + idempotencyWindow);
        }
    }

    private static Codec<?> noCodec(Class<?> type) {
        throw new IllegalArgumentException(
                "the tables have no codec for " + type.getName() + ": add one with TableSettings.withCodec");
    }

    /** Adds the codec of one class. */
    public <T> TableSettings withCodec(Class<T> type, Codec<T> codec) {
        return withCodecs(asked -> asked == type ? codec : codecs.apply(asked));
    }

    /** Replaces the codecs of all classes. */
    public TableSettings withCodecs(Function<Class<?>, Codec<?>> all) {
        return new TableSettings(all, quotaBytes, idempotencyWindow);
    }

    public TableSettings withQuotaBytes(long bytes) {
        return new TableSettings(codecs, bytes, idempotencyWindow);
    }

    public TableSettings withIdempotencyWindow(Duration window) {
        return new TableSettings(codecs, quotaBytes, window);
    }
}
