package io.reactorraft.internal.groupstore;

import io.reactorraft.internal.directory.Origins;
import io.reactorraft.proto.GroupOrigin;
import io.reactorraft.proto.GroupRecord;
import io.reactorraft.proto.Predecessor;
import io.reactorraft.replicated.Roster;
import io.reactorraft.spi.GroupStore;
import java.time.Duration;
import java.util.Set;

/**
 * One version of the group's record, with what this instance knew about its age when it read or wrote the version.
 * {@link SharedRecord} creates these immutable values. Their methods are the rules that say whether a leader may renew
 * the lease, and whether another instance may take the record over.
 *
 * @param version the version in the store, which the next compare-and-set expects
 * @param record the content, or the default instance if the store has no record
 * @param unrenewedFor a lower bound of the time since the last renewal. It is the record's age by the store's clock, or
 *     the time since this instance first saw the renewal
 * @param watchedFor how long this instance has seen the same renewal, counted anew after an outage of the store
 * @param undisturbedFor how long this instance has seen the same renewal, counted anew after any failed call
 * @param lasts how long after a renewal the group, or a holder of its grants, may still be working
 */
public record RecordExpiry(
        long version,
        GroupRecord record,
        Duration unrenewedFor,
        Duration watchedFor,
        Duration undisturbedFor,
        Duration lasts) {

    /** The value before the first read. */
    static final RecordExpiry NONE = new RecordExpiry(
            GroupStore.ABSENT,
            GroupRecord.getDefaultInstance(),
            Duration.ZERO,
            Duration.ZERO,
            Duration.ZERO,
            Duration.ZERO);

    /**
     * Returns this version as it would look after this much more time without a renewal. A takeover may rely on that
     * assumption, because its compare-and-set fails if the record has changed.
     */
    public RecordExpiry after(Duration time) {
        return new RecordExpiry(
                version, record, unrenewedFor.plus(time), watchedFor.plus(time), undisturbedFor.plus(time), lasts);
    }

    RecordExpiry withUnrenewedFor(Duration time) {
        return new RecordExpiry(version, record, time, watchedFor, undisturbedFor, lasts);
    }

    /**
     * Returns whether the time in the record was written with this version. A leader of release 0.5 copies the time of
     * an earlier write, which would make its living group look dead.
     */
    boolean isDated() {
        return record.hasWritten() && record.getWritten().getVersion() == version;
    }

    /**
     * Returns whether all work of the group has been over for at least this time. A takeover is safe as soon as this is
     * true for zero.
     */
    public boolean isOverFor(Duration time) {
        return unrenewedFor.compareTo(lasts.plus(time)) >= 0;
    }

    /**
     * Returns whether the group is over, and is not expected to come back. After an outage of the store, even the
     * record of a living group is old. So the leader first gets time to renew, unless the group is marked as ended.
     */
    public boolean hasExpired() {
        boolean hadTimeToRenew = record.getLeaseMillis() == 0 || undisturbedFor.compareTo(LeaseTimes.OVERDUE) >= 0;
        return isOverFor(Duration.ZERO) && hadTimeToRenew;
    }

    /**
     * Returns whether other instances have had this much time to begin the next group. Only the time that this instance
     * has watched counts. The others may not know the record's age, and then have to wait for the whole lease.
     */
    public boolean hasYieldedFor(Duration time) {
        return watchedFor.compareTo(lasts.plus(time)) >= 0;
    }

    /** Returns whether a leader may still be serving under the last renewal. */
    public boolean mayServe() {
        return unrenewedFor.toMillis() < record.getLeaseMillis();
    }

    /** Returns whether the record names this group, and does not mark the group as ended. */
    public boolean names(GroupOrigin group) {
        return record.getOrigin().equals(group) && record.getLeaseMillis() > 0;
    }

    /** Returns whether the record names a log of this group, and does not know yet of a halt that no leader has passed. */
    boolean lacksHalt(GroupOrigin group, long index) {
        return record.getOrigin().equals(group)
                && record.getState().getPosition().getFirstTerm() == group.getFirstTerm()
                && !record.getLog().getWriter().isEmpty()
                && record.getLog().getAppliedIndex() < index
                && record.getLog().getHaltedIndex() != index;
    }

    /**
     * Returns whether this member has taken the record over, and no leader has renewed the record since. Such a group
     * has never served.
     */
    public boolean isUnusedBy(String id) {
        return record.getOrigin().getFounder().equals(id) && record.getRenewals() == 0;
    }

    /**
     * Returns whether a later call shows that the store has lost this version. Other instances may have written since
     * the loss, so a higher version does not rule the loss out.
     */
    boolean isLostIn(long laterVersion, GroupRecord later) {
        if (laterVersion < version) {
            return true;
        }
        if (later.getOrigin().equals(record.getOrigin())) {
            return later.getRenewals() < record.getRenewals() || later.getTerm() < record.getTerm();
        }
        long firstTerm = later.getOrigin().getFirstTerm();
        Predecessor replaced = later.getPredecessor();
        // A takeover's fence raises the version of an older record, too.
        boolean hadFewerRenewals = replaced.hasRenewals()
                && replaced.getTerm() == record.getTerm()
                && replaced.getRenewals() < record.getRenewals();
        boolean tookOverAnOlderVersion = later.hasPredecessor()
                && replaced.getFirstTerm() == firstTerm
                && (replaced.getVersion() < version || replaced.getTerm() < record.getTerm() || hadFewerRenewals);
        return firstTerm < record.getOrigin().getFirstTerm() || tookOverAnOlderVersion;
    }

    /**
     * Returns whether the record names another member as the leader of this term. A term has two leaders only if the
     * store has lost the write that broke a tie.
     */
    private boolean namesRivalOf(long term, String id) {
        return record.hasLeader()
                && record.getTerm() == term
                && record.getLeader().getTerm() == term
                && !record.getLeader().getId().equals(id);
    }

    /**
     * Returns whether another member leads this group, although this member leads it alone. No election can
     * depose such a leader, so both members have continued alone, and their histories differ.
     *
     * @param term the term that this member leads, or 0 if it does not lead
     * @param hasWon whether it has won a tie-break. It may not be the only voter yet, since the demotion can wait behind a write
     */
    boolean namesWinnerOver(Roster roster, long term, boolean hasWon, String id) {
        return term != 0
                && (hasWon || roster.voters().equals(Set.of(id)))
                && record.getOrigin().equals(Origins.of(roster))
                && (record.getTerm() > term || namesRivalOf(term, id));
    }

    /**
     * Returns whether the leader of this group and term may renew the record. A replaced group must not write into the
     * record of the next group, and a deposed leader must not write older claims over newer claims.
     */
    boolean mayBeRenewedBy(GroupOrigin group, long term, String id) {
        return names(group) && record.getTerm() <= term && !namesRivalOf(term, id);
    }
}
