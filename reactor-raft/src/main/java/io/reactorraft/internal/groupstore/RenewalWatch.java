package io.reactorraft.internal.groupstore;

import io.reactorraft.proto.GroupRecord;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long the group's record has gone without a renewal. {@link SharedRecord} reports the outcome of each
 * call, and gets the three durations of a {@link RecordExpiry} from this class.
 *
 * <p>A renewal restarts all three durations. They differ in how they treat failures of the store, so that an outage
 * does not get a living group replaced, and a single failed call does not restart the whole wait for a dead group.
 * Each duration serves one decision:
 *
 * <ul>
 *   <li>{@code unrenewedFor} decides whether the group's work is over, so that a takeover is safe
 *       ({@link RecordExpiry#isOverFor}). Failed calls do not restart this duration.
 *   <li>{@code undisturbedFor} decides whether the leader has had time to renew, before a member gives its group up or
 *       a searching instance takes over ({@link RecordExpiry#hasExpired}). It restarts after any failed call.
 *   <li>{@code watchedFor} decides when a searching instance stops yielding ({@link RecordExpiry#hasYieldedFor}). To
 *       yield is to leave the takeover to other instances, such as surviving members that may have a newer state. This
 *       duration restarts after a failed write, or after a failed read if the record was unseen for more than a lease.
 * </ul>
 *
 * <p><b>Threads.</b> Runs on the control queue.
 */
final class RenewalWatch {

    private final StoreContext context;

    /** When a call last showed the record, or null before the first such call. */
    private @Nullable Long lastSeenNanos;

    /** When this instance first saw the present renewal. Failed calls do not reset this time. */
    private long firstSeenNanos;

    /** How old the renewal already was at {@link #firstSeenNanos}, or zero if that is unknown. */
    private Duration ageWhenFirstSeen = Duration.ZERO;

    private boolean lacksAge;

    /** The start of {@link RecordExpiry#watchedFor()}. */
    private long watchedNanos;

    /** The start of {@link RecordExpiry#undisturbedFor()}. */
    private long undisturbedNanos;

    /** Whether any call has failed since the record was last seen. */
    private boolean hasFailed;

    /** Whether a write was among the failed calls. */
    private boolean hasWriteFailed;

    RenewalWatch(StoreContext context) {
        this.context = context;
    }

    /** Notes that a read or a write has shown the record. */
    void saw(boolean isSameRenewal) {
        long now = context.nanoTime();
        boolean isAfterGap = lastSeenNanos == null || now - lastSeenNanos > LeaseTimes.LEASE.toNanos();
        if (!isSameRenewal || lastSeenNanos == null) {
            firstSeenNanos = now;
            ageWhenFirstSeen = Duration.ZERO;
            // Without a gap, the renewal happened after the previous call, so it cannot be old.
            lacksAge = isAfterGap;
            watchedNanos = now;
            undisturbedNanos = now;
        } else if (hasFailed) {
            undisturbedNanos = now;
            // While the store was away or refused writes, the surviving members could not take the record over. That
            // time must not count as time for which this instance has yielded to them.
            watchedNanos = isAfterGap || hasWriteFailed ? now : watchedNanos;
        }
        lastSeenNanos = now;
        hasFailed = false;
        hasWriteFailed = false;
    }

    /** Notes a failed call. The leader's calls may have failed too, so the leader must get new time to renew. */
    void failed(boolean isWrite) {
        hasFailed = true;
        hasWriteFailed |= isWrite;
    }

    /** Returns whether the renewal may be much older than measured here, so that the store's clock is worth reading. */
    boolean lacksAge() {
        return lacksAge;
    }

    /** Notes that the present renewal was sent at least this long ago. */
    void setAge(Duration age) {
        Duration unseen = age.minus(context.since(firstSeenNanos));
        ageWhenFirstSeen = unseen.isNegative() ? Duration.ZERO : unseen;
        lacksAge = false;
    }

    Duration unrenewedFor() {
        return context.since(firstSeenNanos).plus(ageWhenFirstSeen);
    }

    RecordExpiry recordVersion(long version, GroupRecord record, Duration lasts) {
        return new RecordExpiry(
                version, record, unrenewedFor(), context.since(watchedNanos), context.since(undisturbedNanos), lasts);
    }
}
