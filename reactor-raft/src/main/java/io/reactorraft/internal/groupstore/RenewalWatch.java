package io.reactorraft.internal.groupstore;

import io.reactorraft.proto.GroupRecord;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Measures the times of a {@link RecordVersion}, all of which begin anew with each renewal.
 *
 * <p><b>Threads.</b> The control queue.
 */
final class RenewalWatch {

    private final StoreContext context;
    private @Nullable Long lastSeenNanos;
    private long firstSeenNanos;
    private Duration ageWhenFirstSeen = Duration.ZERO;
    private boolean lacksAge;
    private long watchedNanos;
    private long undisturbedNanos;
    private boolean hasFailed;
    private boolean hasWriteFailed;

    RenewalWatch(StoreContext context) {
        this.context = context;
    }

    /** A call has shown the record. */
    void saw(boolean isSameRenewal) {
        long now = context.nanoTime();
        boolean isAfterGap = lastSeenNanos == null || now - lastSeenNanos > LeaseTimes.LEASE.toNanos();
        if (!isSameRenewal || lastSeenNanos == null) {
            firstSeenNanos = now;
            ageWhenFirstSeen = Duration.ZERO;
            lacksAge = isAfterGap; // otherwise the renewal is younger than the last call
            watchedNanos = now;
            undisturbedNanos = now;
        } else if (hasFailed) {
            undisturbedNanos = now;
            // A store that was away, or takes no writes, has kept the members from using their turn.
            watchedNanos = isAfterGap || hasWriteFailed ? now : watchedNanos;
        }
        lastSeenNanos = now;
        hasFailed = false;
        hasWriteFailed = false;
    }

    /** The store may have failed the leader, too. */
    void failed(boolean isWrite) {
        hasFailed = true;
        hasWriteFailed |= isWrite;
    }

    /** Whether the renewal may be much older than this instance knows. */
    boolean lacksAge() {
        return lacksAge;
    }

    /** The renewal was sent at least so long ago. */
    void hasAge(Duration age) {
        Duration unseen = age.minus(context.since(firstSeenNanos));
        ageWhenFirstSeen = unseen.isNegative() ? Duration.ZERO : unseen;
        lacksAge = false;
    }

    Duration unrenewedFor() {
        return context.since(firstSeenNanos).plus(ageWhenFirstSeen);
    }

    RecordVersion sighting(long version, GroupRecord record, Duration lasts) {
        return new RecordVersion(
                version, record, unrenewedFor(), context.since(watchedNanos), context.since(undisturbedNanos), lasts);
    }
}
