package io.reactorraft.coordination.internal.commit;

import com.google.protobuf.ByteString;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.rows.KeyBytes;
import io.reactorraft.coordination.internal.rows.Keyspace;
import io.reactorraft.coordination.internal.rows.RowSource;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.state.RowSnapshot;
import io.reactorraft.coordination.internal.store.StoreView;
import io.reactorraft.coordination.internal.store.Versioned;
import io.reactorraft.coordination.table.TableSettings;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * How much the rows may take. By default the members note their heaps in rows, and the quota grows to a share of the smallest. Thread-safe.
 */
public final class Quota {

    /** The default of release 0.8, whose members could not hold more. */
    public static final long MIN_BYTES = 64L << 20;

    /** The rest is for the readers' budget, a snapshot that is being written, and the application. */
    static final int SHARE_OF_HEAP = 4;

    /** A large transaction is refused while there is still room. That raises the alarm for so long, unless rows are removed. */
    public static final Duration ALARM_TIME = Duration.ofMinutes(1);

    private static final String FULL = "the tables are full: ";
    private static final Duration RETRY_AFTER = Duration.ofSeconds(30);
    private static final byte[] KEY = Keyspace.QUOTA.key("");

    private final long configuredBytes;
    private final long heapBytes;
    private final LongSupplier clock;
    private volatile boolean isBesideOldMember;
    private volatile @Nullable Refusal latestRefusal;

    private record Refusal(long nanos, long rowBytes) {}

    /** The room above the quota for work that frees room. Timers cannot use up that of events, which wait for each other. */
    public enum Reserve {
        NONE(0),
        TIMER(1),
        EVENT(2);

        private static final int SHARE_OF_QUOTA = 16;

        /** The largest row fits, with the largest event. */
        private static final long MIN_STEP_BYTES = 2L * Limits.MAX_VALUE_BYTES;

        private final int steps;

        Reserve(int steps) {
            this.steps = steps;
        }

        long bytes(long quotaBytes) {
            return steps * Math.max(quotaBytes / SHARE_OF_QUOTA, MIN_STEP_BYTES);
        }
    }

    /** @param configuredBytes as {@link TableSettings#quotaBytes} */
    public Quota(long configuredBytes, long heapBytes, LongSupplier clock) {
        this.configuredBytes = configuredBytes;
        this.heapBytes = heapBytes;
        this.clock = clock;
    }

    public long heapBytes() {
        return heapBytes;
    }

    public long bytes(RowSnapshot rows) {
        if (configuredBytes != TableSettings.QUOTA_BY_HEAPS) {
            return configuredBytes;
        }
        Versioned stored = isBesideOldMember ? null : rows.tree().get(KEY);
        return stored == null ? MIN_BYTES : numberOf(stored.value());
    }

    public void setBesideOldMember(boolean isBeside) {
        isBesideOldMember = isBeside;
    }

    /** Returns the rows that must be put, or with an empty value removed, so that the quota follows the heaps of these members. */
    public Map<byte[], ByteString> changesFor(RowSource rows, String self, Set<String> peers) {
        Map<byte[], ByteString> changes = new TreeMap<>(Arrays::compareUnsigned);
        if (configuredBytes != TableSettings.QUOTA_BY_HEAPS || isBesideOldMember) {
            return changes;
        }
        Map<String, Long> heaps = new TreeMap<>();
        for (StoreView.Entry member : rows.list(Keyspace.HEAPS.all(), Integer.MAX_VALUE, false)) {
            heaps.put(
                    KeyBytes.readText(member.key().substring(1).asReadOnlyByteBuffer()),
                    numberOf(member.value().value()));
        }
        if (!Objects.equals(heaps.remove(self), heapBytes)) {
            changes.put(Keyspace.HEAPS.key(self), bytesOf(heapBytes));
            // Only now, since a member that has not yet heard of a joiner would remove its row again and again.
            heaps.keySet().stream()
                    .filter(id -> !peers.contains(id))
                    .forEach(id -> changes.put(Keyspace.HEAPS.key(id), ByteString.EMPTY));
        }
        long affordable =
                peers.stream().mapToLong(id -> heaps.getOrDefault(id, 0L)).reduce(heapBytes, Math::min) / SHARE_OF_HEAP;
        ByteString stored = rows.get(KEY);
        if (affordable > (stored == null ? MIN_BYTES : numberOf(stored))) {
            changes.put(KEY, bytesOf(affordable));
        }
        return changes;
    }

    private static long numberOf(ByteString value) {
        return value.asReadOnlyByteBuffer().getLong();
    }

    private static ByteString bytesOf(long number) {
        return ByteString.copyFrom(
                ByteBuffer.allocate(Long.BYTES).putLong(number).flip());
    }

    /** The request is not at fault, so this is no {@link RaftException.Rejected}. */
    public RaftException refusal(long quotaBytes, long rowBytes) {
        latestRefusal = new Refusal(clock.getAsLong(), rowBytes);
        return new RaftException.Overloaded(
                FULL + "their quota is " + quotaBytes + " bytes, for all rows, idempotency keys, timers and events",
                RETRY_AFTER);
    }

    public static boolean isRefusal(Throwable error) {
        return error instanceof RaftException.Overloaded
                && String.valueOf(error.getMessage()).startsWith(FULL);
    }

    public boolean isFull(RowSnapshot rows) {
        long quotaBytes = bytes(rows);
        long withSlack = rows.tree().bytes() + quotaBytes / 100;
        Refusal refusal = latestRefusal;
        return withSlack >= quotaBytes
                || (refusal != null
                        && withSlack >= refusal.rowBytes
                        && clock.getAsLong() - refusal.nanos < ALARM_TIME.toNanos());
    }

    public boolean exceedsHeap(long bytes) {
        return bytes > heapBytes / 2;
    }
}
