package io.reactorraft.wal.internal.groups;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.EntryType;
import io.reactorraft.proto.GroupStart;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.proto.Truncation;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The written state of one group. It is at most one batch ahead of the durable state in its {@link GroupView}.
 *
 * <p>Used only on the log's thread, except for {@link #view}, {@link #waiting}, {@link #holding} and {@link #groupId}.
 */
public final class GroupLog {
    private final String groupId;
    private final GroupView view;
    private final AtomicInteger waiting = new AtomicInteger();
    private final TermRuns terms = new TermRuns();
    private volatile ByteString dataId = ByteString.EMPTY;
    private int number;
    private HardState hardState = HardState.getDefaultInstance();
    private SnapshotMetadata mark = SnapshotMetadata.getDefaultInstance();
    private long released;
    private long recentBytes;
    private int startBytes;
    private boolean isDeleted;
    private volatile Holding holding = Holding.NOTHING;

    /** The index of the newest entry that may change the group's membership. */
    private long configuration;

    GroupLog(String groupId, long cacheBytes) {
        this.groupId = groupId;
        this.view = new GroupView(cacheBytes);
    }

    public String groupId() {
        return groupId;
    }

    public GroupView view() {
        return view;
    }

    /** Returns the counter of this group's pending writes. */
    public AtomicInteger waiting() {
        return waiting;
    }

    /** Returns the number that identifies the group in record headers, or 0 if the group has written nothing yet. */
    public int number() {
        return number;
    }

    void number(int number) {
        this.number = number;
    }

    public long last() {
        return terms.last();
    }

    public long term(long index) {
        return terms.term(index);
    }

    /** Returns the index up to which entries may be deleted. It never exceeds the index of the latest snapshot. */
    private long releasable() {
        return Math.min(released, mark.getIndex());
    }

    /** Returns the index of the first entry that is still needed, if there is one. */
    public long firstNeeded() {
        return Math.max(releasable(), terms.base()) + 1;
    }

    /** The oldest segment with a durable entry that is still needed; {@link Integer#MAX_VALUE} if there is none. */
    public int neededCycle() {
        return view.cycleAfter(releasable());
    }

    /** The last index before this segment; 0 if no entry before this segment is needed. */
    public long lastNeededBefore(int cycle) {
        return neededCycle() < cycle ? view.lastBefore(cycle) : 0;
    }

    public long snapshotBytes() {
        return mark.getSizeBytes();
    }

    /** Returns the group's recent write volume. The count is halved whenever a new segment starts. */
    public long recentBytes() {
        return recentBytes;
    }

    public void wrote(int bytes) {
        recentBytes += bytes;
    }

    public void segmentBegins() {
        recentBytes /= 2;
    }

    /** Returns the size of the group's record in a segment header, as of the latest snapshot record or header. */
    public int startBytes() {
        return startBytes;
    }

    public void startBytes(int bytes) {
        startBytes = bytes;
    }

    public Holding holding() {
        return holding;
    }

    public void holding(Holding now) {
        holding = now;
    }

    /** Frees the group's memory. Writes that are still queued for the group are rejected. */
    void delete() {
        isDeleted = true;
        view.reset(0, 0);
    }

    private void checkNotDeleted() {
        if (isDeleted) {
            throw new IllegalArgumentException("group " + groupId + " was deleted while this write waited");
        }
    }

    public void release(long upTo) {
        released = Math.max(released, upTo);
    }

    /** Whether the HardState is not empty and differs from the last one written. */
    public boolean changes(HardState next) {
        return !next.equals(HardState.getDefaultInstance()) && !next.equals(hardState);
    }

    /**
     * Whether the HardState needs an fsync. A new commit index normally does not, because the leader sends it again. But a committed
     * membership change must not be forgotten: removed members stop permanently, and the old configuration may then have no majority.
     */
    public boolean mustSync(HardState next) {
        return next.getTerm() != hardState.getTerm()
                || !next.getVote().equals(hardState.getVote())
                || hardState.getCommit() < configuration;
    }

    /** Rejects a write that would leave a gap in the log, or whose commit index is beyond the last entry. */
    public void check(HardState next, List<Entry> entries) {
        checkNotDeleted();
        long first = entries.isEmpty() ? terms.last() + 1 : entries.get(0).getIndex();
        if (first > terms.last() + 1 || first <= terms.base()) {
            throw new IllegalArgumentException("group " + groupId + ": entries from " + first
                    + " do not connect to the log [" + (terms.base() + 1) + ", " + terms.last() + "]");
        }
        for (int i = 1; i < entries.size(); i++) {
            long expected = first + i;
            Entry entry = entries.get(i);
            if (entry.getIndex() != expected) {
                throw new IllegalArgumentException(
                        "group " + groupId + ": entry " + entry.getIndex() + " stands where " + expected + " belongs");
            }
        }
        long end = first + entries.size() - 1;
        if (next.getCommit() > end) {
            throw new IllegalArgumentException("group " + groupId + ": a commit index of " + next.getCommit()
                    + " runs ahead of the log, which ends at " + end);
        }
    }

    /** Rejects a snapshot that is older than the one that the log has already recorded. */
    public void check(SnapshotMetadata snapshot) {
        checkNotDeleted();
        if (snapshot.getIndex() < 1 || snapshot.getIndex() < mark.getIndex()) {
            throw new IllegalArgumentException("group " + groupId + ": a snapshot at " + snapshot.getIndex()
                    + " cannot be marked after the one at " + mark.getIndex());
        }
    }

    public void hardState(HardState written) {
        hardState = written;
    }

    public void append(Entry entry) {
        terms.append(entry.getTerm());
        if (entry.getType() != EntryType.ENTRY_NORMAL) {
            configuration = entry.getIndex();
        }
    }

    /** Returns the record that removes the entries after this index. */
    public Truncation truncation(long after) {
        return Truncation.newBuilder().setAfter(after).setTerm(term(after)).build();
    }

    public void truncate(long after) {
        terms.truncate(after);
    }

    /** Whether the snapshot's last entry is missing from the log. If so, the log restarts after the snapshot (Raft paper, §7). */
    public boolean lacks(SnapshotMetadata snapshot) {
        return terms.term(snapshot.getIndex()) != snapshot.getTerm();
    }

    public void mark(SnapshotMetadata written, boolean logBegins) {
        mark = written;
        if (logBegins) {
            terms.reset(written.getIndex(), written.getTerm());
        }
    }

    /** Forgets the entries in the segments before {@code cycle}. All writes must already be visible in the {@link GroupView}. */
    public void compact(int cycle) {
        view.compact(cycle);
        terms.compact(view.firstIndex() - 1);
    }

    /** Initialises a newly seen group from its stored state. */
    void start(GroupStart start) {
        terms.reset(start.getLastIndex(), start.getLastTerm());
        view.reset(start.getLastIndex(), start.getLastTerm());
        dataId = start.getDataId();
        continueFrom(start);
    }

    /** Whether the log that was replayed so far matches the state in a segment header. */
    public boolean endsAt(GroupStart start) {
        return start.getNumber() == number
                && start.getDataId().equals(dataId)
                && start.getLastIndex() == terms.last()
                && start.getLastTerm() == terms.lastTerm();
    }

    /** Adopts the HardState and the snapshot record from a segment header. */
    public void continueFrom(GroupStart start) {
        hardState = start.getHardState();
        mark = start.getSnapshotMark();
    }

    /**
     * Returns the id that the group's data got when the group rejoined as a new member, or an empty id if the group uses the data
     * directory's id. Any thread may call it.
     */
    public ByteString dataId() {
        return dataId;
    }

    /** Whether the group has no term, no entries and no snapshot. */
    public boolean isEmpty() {
        return terms.last() == 0 && hardState.equals(HardState.getDefaultInstance());
    }

    /** Returns the group's current state, for a segment header. */
    public GroupStart start() {
        return start(mark);
    }

    /** Returns the state that the group would have with a different snapshot record. */
    public GroupStart start(SnapshotMetadata otherMark) {
        GroupStart.Builder start = GroupStart.newBuilder()
                .setNumber(number)
                .setGroupId(groupId)
                .setDataId(dataId)
                .setLastIndex(terms.last())
                .setLastTerm(terms.lastTerm())
                .setHardState(hardState);
        if (otherMark.getIndex() > 0) {
            start.setSnapshotMark(otherMark);
        }
        return start.build();
    }

    /** Replays an entry during recovery. Returns false if its index does not fit the log. */
    public boolean replay(long index, long term, long position, int bytes) {
        if (index > terms.last() + 1 || index <= terms.base()) {
            return false;
        }
        if (index <= terms.last()) {
            terms.truncate(index - 1);
        }
        terms.append(term);
        view.recover(index, term, position, bytes);
        return true;
    }

    /** Replays a truncation during recovery. Returns false if it does not match the log. */
    public boolean replay(Truncation truncation) {
        long after = truncation.getAfter();
        if (after < terms.base()) {
            // The segment with the truncation point has since been deleted, so restart the log at that point.
            terms.reset(after, truncation.getTerm());
            view.reset(after, truncation.getTerm());
            return true;
        }
        if (terms.term(after) != truncation.getTerm()) {
            return false;
        }
        terms.truncate(after);
        view.truncate(after);
        return true;
    }

    public void replay(SnapshotMetadata snapshot, boolean logBegins) {
        mark(snapshot, logBegins);
        view.mark(snapshot, logBegins);
    }

    /** Whether there is a gap between the latest snapshot and the first entry. */
    public boolean lacksEntries() {
        return terms.base() > mark.getIndex();
    }

    /** Publishes the recovered state. The commit index is lowered if its entries were lost in an incomplete write. */
    public void recovered() {
        if (hardState.getCommit() > terms.last()) {
            hardState = hardState.toBuilder().setCommit(terms.last()).build();
        }
        configuration = terms.last(); // recovery does not read entry types, so assume a membership change
        view.hardState(hardState);
        view.mark(mark, false);
    }
}
