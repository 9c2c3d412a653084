package io.reactorraft.wal.internal.groups;

import io.reactorraft.core.LogView;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.SnapshotMetadata;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The durable state of one group's log: terms, disk positions and the newest entries.
 *
 * <p><b>Threads.</b> The log's thread updates the view once a batch is durable. The Raft loop and the reading thread query it. One lock
 * guards all state. No I/O runs under that lock, and the slowest operation is copying the index.
 */
public final class GroupView implements LogView {
    private final TermRuns terms = new TermRuns();
    private final EntryIndex index = new EntryIndex();
    private final EntryCache cache;
    private HardState hardState = HardState.getDefaultInstance();
    private SnapshotMetadata mark = SnapshotMetadata.getDefaultInstance();

    GroupView(long cacheBytes) {
        this.cache = new EntryCache(cacheBytes);
    }

    @Override
    public synchronized long firstIndex() {
        return terms.base() + 1;
    }

    @Override
    public synchronized long lastIndex() {
        return terms.last();
    }

    @Override
    public synchronized long term(long index) {
        return terms.term(index);
    }

    @Override
    public @Nullable List<Entry> entries(long from, long to, long maxBytes) {
        EntryBudget budget = new EntryBudget(maxBytes);
        synchronized (this) {
            cache.collect(from, Math.min(to, terms.last() + 1), budget);
        }
        return budget.count() == 0 ? null : budget.entries();
    }

    @Override
    public @Nullable SnapshotMetadata snapshot() {
        SnapshotMetadata newest = mark();
        return newest.getIndex() == 0 ? null : newest;
    }

    public synchronized long cachedBytes() {
        return cache.bytes();
    }

    public synchronized HardState hardState() {
        return hardState;
    }

    public synchronized SnapshotMetadata mark() {
        return mark;
    }

    public synchronized void hardState(HardState durable) {
        hardState = durable;
    }

    /** Adds durable entries that occupy {@code bytes} from the {@link EntryIndex} position, and removes any entries that they overwrite. */
    public synchronized void append(List<Entry> entries, long position, int bytes) {
        index.beginRow(position, bytes);
        for (Entry entry : entries) {
            add(entry.getIndex(), entry.getTerm(), position);
            cache.append(entry);
        }
    }

    /** Gives the entries from {@code first} to the end of the log new {@link EntryIndex} positions, in one step. */
    public synchronized void move(long first, List<LongSupplier> positions) {
        index.truncate(first - 1);
        for (int i = 0; i < positions.size(); i++) {
            index.append(first + i, positions.get(i).getAsLong());
        }
    }

    /** Registers an entry during recovery. No lock is needed, because no other thread reads the view yet. */
    void recover(long entryIndex, long term, long position, int bytes) {
        index.beginRow(position, bytes);
        add(entryIndex, term, position);
    }

    private void add(long entryIndex, long term, long position) {
        if (entryIndex <= terms.last()) {
            truncate(entryIndex - 1);
        }
        terms.append(term);
        index.append(entryIndex, position);
    }

    synchronized void truncate(long after) {
        terms.truncate(after);
        index.truncate(after);
        cache.truncate(after);
    }

    /** Records the latest snapshot. If {@code logBegins} is true, the log restarts, empty, after that snapshot. */
    public synchronized void mark(SnapshotMetadata snapshot, boolean logBegins) {
        mark = snapshot;
        if (logBegins) {
            reset(snapshot.getIndex(), snapshot.getTerm());
        }
    }

    /** Empties the log, so that the next entry follows index {@code base}. */
    synchronized void reset(long base, long term) {
        terms.reset(base, term);
        index.truncate(0);
        cache.truncate(0);
    }

    /** Allows the cache to drop the entries up to this index. */
    public synchronized void evict(long upTo) {
        cache.evict(upTo);
    }

    synchronized void endGeneration() {
        cache.endGeneration();
    }

    /** Keeps only the newest {@code count} generations (age classes) in the cache. Returns whether any entries were evicted. */
    synchronized boolean keepGenerations(int count) {
        long before = cache.bytes();
        cache.keepGenerations(count);
        return cache.bytes() < before;
    }

    /** The segment of the first entry after this index; {@link Integer#MAX_VALUE} if the log has none. */
    synchronized int cycleAfter(long entryIndex) {
        long next = Math.max(entryIndex, terms.base()) + 1;
        return next > terms.last() ? Integer.MAX_VALUE : EntryIndex.cycle(index.positionBefore(next));
    }

    /** The index before the first entry in this segment or a later one. */
    synchronized long lastBefore(int cycle) {
        return index.firstFrom(cycle, terms.last() + 1) - 1;
    }

    public synchronized int waypointsFrom(int cycle) {
        return index.countFrom(cycle);
    }

    /** Forgets the entries in the segments before {@code cycle}. */
    synchronized void compact(int cycle) {
        long first = index.compact(cycle, terms.last() + 1);
        if (first > terms.base() + 1) {
            terms.compact(first - 1);
            cache.compact(first - 1);
        }
    }

    /** Adds cached entries to {@code budget}, and returns null. If entry {@code from} is not cached, returns its range on disk instead. */
    public @Nullable synchronized Stretch collect(long from, long to, EntryBudget budget) {
        if (from <= terms.base() || to > terms.last() + 1) {
            throw new IndexOutOfBoundsException("entries " + from + " to " + (to - 1)
                    + " were asked for, and the log holds " + (terms.base() + 1) + " to " + terms.last());
        }
        if (cache.get(from) == null) {
            return new Stretch(index.positionBefore(from), index.runEnd(from, to));
        }
        cache.collect(from, to, budget);
        return null;
    }

    /**
     * A range on disk that holds consecutive entries.
     *
     * @param position the {@link EntryIndex} position at which the scan starts
     * @param end the index after the last entry of the range
     */
    public record Stretch(long position, long end) {}
}
