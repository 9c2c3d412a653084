package io.reactorraft.internal.groupstore;

import io.reactorraft.proto.GroupOrigin;
import io.reactorraft.proto.GroupRecord;
import io.reactorraft.spi.GroupStore;
import java.time.Duration;

/**
 * The group's record, as one read or write has shown it.
 *
 * @param record the default instance if there is none
 * @param unrenewedFor since this renewal, at least. It is the record's age, or the time since this instance first saw the renewal
 * @param watchedFor for how long this instance has seen this renewal, since the last outage of the store
 * @param undisturbedFor the same, since its last failed call
 * @param lasts how long after a renewal the group, or a holder of its grants, may be at work
 */
public record RecordVersion(
        long version,
        GroupRecord record,
        Duration unrenewedFor,
        Duration watchedFor,
        Duration undisturbedFor,
        Duration lasts) {

    static final RecordVersion NONE = new RecordVersion(
            GroupStore.ABSENT,
            GroupRecord.getDefaultInstance(),
            Duration.ZERO,
            Duration.ZERO,
            Duration.ZERO,
            Duration.ZERO);

    /** The same, so much later. A replace shows whether the record has stayed the same. */
    public RecordVersion after(Duration time) {
        return new RecordVersion(
                version, record, unrenewedFor.plus(time), watchedFor.plus(time), undisturbedFor.plus(time), lasts);
    }

    RecordVersion withUnrenewedFor(Duration time) {
        return new RecordVersion(version, record, time, watchedFor, undisturbedFor, lasts);
    }

    /** Whether the record has the time of its own write. A leader of release 0.5 copies the time of an earlier write. */
    boolean isDated() {
        return record.hasWritten() && record.getWritten().getVersion() == version;
    }

    /** Whether all work of the group has been over for so long. From zero on, a takeover is safe. */
    public boolean isOverFor(Duration time) {
        return unrenewedFor.compareTo(lasts.plus(time)) >= 0;
    }

    /** Whether the group is over, and does not come back. After an outage a living group looks old, so its leader gets time to renew. */
    public boolean hasExpired() {
        boolean hadTimeToRenew = record.getLeaseMillis() == 0 || undisturbedFor.compareTo(LeaseTimes.OVERDUE) >= 0;
        return isOverFor(Duration.ZERO) && hadTimeToRenew;
    }

    /** Whether others have had so long to begin the next group. The record's age does not count, since they may not know it. */
    public boolean hasYieldedFor(Duration time) {
        return watchedFor.compareTo(lasts.plus(time)) >= 0;
    }

    /** Whether a leader may still serve under this renewal. */
    public boolean mayServe() {
        return unrenewedFor.toMillis() < record.getLeaseMillis();
    }

    /** Whether it names this group, and does not say that the group has ended. */
    public boolean names(GroupOrigin group) {
        return record.getOrigin().equals(group) && record.getLeaseMillis() > 0;
    }

    /** Whether the leader of this term has marked the end of this group. */
    boolean wasEndedBy(GroupOrigin group, long term) {
        return record.getOrigin().equals(group) && record.getLeaseMillis() == 0 && record.getTerm() == term;
    }

    /** Whether this member has taken the record over, and no leader has renewed it since. Then its group has never served. */
    public boolean isUnusedBy(String id) {
        return record.getOrigin().getFounder().equals(id) && record.getRenewals() == 0;
    }

    boolean mayBeRenewedBy(GroupOrigin group, long term) {
        return names(group) && record.getTerm() <= term;
    }
}
