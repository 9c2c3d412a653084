package io.reactorraft.internal.store;

import io.reactorraft.proto.GroupOrigin;
import io.reactorraft.proto.GroupRecord;
import io.reactorraft.spi.GroupStore;
import java.time.Duration;

/**
 * The group's record, as one read or write has shown it.
 *
 * @param record the default instance if there is none
 * @param unrenewedFor for how long this instance has seen this very renewal, without a failed call
 * @param lasts how long after a renewal the group, or a holder of its grants, may be at work
 */
public record Sighting(long version, GroupRecord record, Duration unrenewedFor, Duration lasts) {

    static final Sighting NONE =
            new Sighting(GroupStore.ABSENT, GroupRecord.getDefaultInstance(), Duration.ZERO, Duration.ZERO);

    /** The same, so much later. A replace shows whether the record has stayed the same. */
    public Sighting after(Duration time) {
        return new Sighting(version, record, unrenewedFor.plus(time), lasts);
    }

    public boolean hasExpired() {
        return unrenewedFor.compareTo(lasts) >= 0;
    }

    /** Whether a leader may still serve under this renewal. */
    public boolean mayServe() {
        return unrenewedFor.toMillis() < record.getLeaseMillis();
    }

    /** Whether it names this group, and does not say that the group has ended. */
    public boolean names(GroupOrigin group) {
        return record.getOrigin().equals(group) && record.getLeaseMillis() > 0;
    }

    /** Whether this member has taken the record over, and no leader has renewed it since. Then its group has never served. */
    public boolean isUnusedBy(String id) {
        return record.getOrigin().getFounder().equals(id) && record.getRenewals() == 0;
    }

    boolean mayBeRenewedBy(GroupOrigin group, long term) {
        return names(group) && record.getTerm() <= term;
    }
}
