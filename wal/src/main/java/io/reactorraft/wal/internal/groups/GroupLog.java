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
 * <p>Used on the log's thread alone, except for {@link #view}, {@link #waiting}, {@link #holding} and {@link #groupId}.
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

    /** The index of the newest entry that may change the configuration. */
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

    /** How many of its writes were taken and are not done; from any thread. */
    public AtomicInteger waiting() {
        return waiting;
    }

    /** In the heads of records; 0: nothing of this group was written yet. */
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

    /** Entries up to here are needed no more: never beyond the snapshot that stands in for them. */
    private long releasable() {
        return Math.min(released, mark.getIndex());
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

    /** Bytes of its entries, where each segment counts half as much as the next one. */
    public long recentBytes() {
        return recentBytes;
    }

    public void wrote(int bytes) {
        recentBytes += bytes;
    }

    public void segmentBegins() {
        recentBytes /= 2;
    }

    /** The size of its record in the head of a segment, as of its latest mark or head. */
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

    /** Frees its memory, and refuses the writes that were taken before it was deleted. */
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

    /** Whether that is something to write. */
    public boolean changes(HardState next) {
        return !next.equals(HardState.getDefaultInstance()) && !next.equals(hardState);
    }

    /**
     * Whether that must not be lost. A commit index alone is told again by the leader; but not where members were removed by then,
     * who are gone for good once they know, and without whom the configuration before finds no majority.
     */
    public boolean mustSync(HardState next) {
        return next.getTerm() != hardState.getTerm()
                || !next.getVote().equals(hardState.getVote())
                || hardState.getCommit() < configuration;
    }

    /** Refuses what would make a log with holes, or claim that entries are committed which it does not hold. */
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

    /** Refuses a mark that would take the log back. */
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

    public void truncate(long after) {
        terms.truncate(after);
    }

    /** Whether the log does not hold the snapshot's last entry: it then begins anew after the snapshot (§7). */
    public boolean lacks(SnapshotMetadata snapshot) {
        return terms.term(snapshot.getIndex()) != snapshot.getTerm();
    }

    public void mark(SnapshotMetadata written, boolean logBegins) {
        mark = written;
        if (logBegins) {
            terms.reset(written.getIndex(), written.getTerm());
        }
    }

    /** Segments before {@code cycle} are gone. All that was written is shown. */
    public void compact(int cycle) {
        view.compact(cycle);
        terms.compact(view.firstIndex() - 1);
    }

    /** Takes on what the head of a segment says of a group that was not known before. */
    void start(GroupStart start) {
        terms.reset(start.getLastIndex(), start.getLastTerm());
        view.reset(start.getLastIndex(), start.getLastTerm());
        dataId = start.getDataId();
        continueFrom(start);
    }

    /** Whether the log that was replayed so far ends where the head of a segment says. */
    public boolean endsAt(GroupStart start) {
        return start.getNumber() == number
                && start.getDataId().equals(dataId)
                && start.getLastIndex() == terms.last()
                && start.getLastTerm() == terms.lastTerm();
    }

    /** Takes on HardState and mark as the head of a segment repeats them. */
    public void continueFrom(GroupStart start) {
        hardState = start.getHardState();
        mark = start.getSnapshotMark();
    }

    /** The data id that the group got when it rejoined; empty: it has that of the directory. From any thread. */
    public ByteString dataId() {
        return dataId;
    }

    /** Whether the group has neither a term, an entry nor a mark. */
    public boolean isEmpty() {
        return terms.last() == 0 && hardState.equals(HardState.getDefaultInstance());
    }

    /** As it stands, for the head of a segment. */
    public GroupStart start() {
        return start(mark);
    }

    /** As it would stand with another mark. */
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

    /** An entry as it is replayed; false where it does not connect. */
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

    /** A truncation as it is replayed; false where it does not connect. */
    public boolean replay(Truncation truncation) {
        long after = truncation.getAfter();
        if (after < terms.base()) {
            // What it cut was compacted since, so the log begins anew where it says.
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

    /** A mark as it is replayed. */
    public void replay(SnapshotMetadata snapshot, boolean logBegins) {
        mark(snapshot, logBegins);
        view.mark(snapshot, logBegins);
    }

    /** Whether entries are missing that no snapshot stands in for. */
    public boolean lacksEntries() {
        return terms.base() > mark.getIndex();
    }

    /** Shows what was recovered; a commit index whose entries were torn away goes with them. */
    public void recovered() {
        if (hardState.getCommit() > terms.last()) {
            hardState = hardState.toBuilder().setCommit(terms.last()).build();
        }
        configuration = terms.last(); // or before: what was read back may be of any type
        view.hardState(hardState);
        view.mark(mark, false);
    }
}
