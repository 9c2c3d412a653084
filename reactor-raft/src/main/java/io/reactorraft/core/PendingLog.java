package io.reactorraft.core;

import io.reactorraft.proto.Entry;
import io.reactorraft.proto.SnapshotMetadata;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The end of the log that the disk has not confirmed: entries, and perhaps a snapshot below them. It is kept in memory until then, because
 * the {@link LogView} may show other entries at the same indexes.
 *
 * <p>Invariant: {@code base < firstFresh <= lastIndex() + 1}.
 */
final class PendingLog {
    private final List<Entry> entries = new ArrayList<>();
    private @Nullable SnapshotMetadata snapshot;

    /** The index before the first entry. */
    private long base;

    /** The entries from this index on are fresh: they are in no {@link Write} yet. */
    private long firstFresh;

    PendingLog(long durableIndex) {
        base = durableIndex;
        firstFresh = durableIndex + 1;
    }

    long base() {
        return base;
    }

    long lastIndex() {
        return base + entries.size();
    }

    Entry get(long index) {
        return entries.get(countUpTo(index) - 1);
    }

    @Nullable
    SnapshotMetadata snapshot() {
        return snapshot;
    }

    /** These entries become the end of the log, in place of all entries from the first of their indexes on. */
    void put(List<Entry> added) {
        long kept = added.get(0).getIndex() - 1;
        if (kept > lastIndex()) {
            throw new BrokenInvariantException(
                    "an entry at index " + (kept + 1) + " would leave a gap after the last index " + lastIndex());
        }
        base = Math.min(base, kept);
        entries.subList(countUpTo(kept), entries.size()).clear();
        entries.addAll(added);
        firstFresh = Math.min(firstFresh, kept + 1);
    }

    /** The snapshot becomes the whole log. */
    void put(SnapshotMetadata replacement) {
        snapshot = replacement;
        entries.clear();
        base = replacement.getIndex();
        firstFresh = base + 1;
    }

    long firstFresh() {
        return firstFresh;
    }

    boolean hasFresh() {
        return firstFresh <= lastIndex();
    }

    /** A copy, since another thread reads it. */
    List<Entry> fresh() {
        return hasFresh() ? new ArrayList<>(entries.subList(countUpTo(firstFresh - 1), entries.size())) : List.of();
    }

    void markHandedOut() {
        firstFresh = lastIndex() + 1;
    }

    /** The disk has the entries up to this index. */
    void dropUpTo(long index) {
        if (index > base) {
            entries.subList(0, countUpTo(index)).clear();
            base = index;
        }
    }

    /** The disk has the snapshot. */
    void dropSnapshot() {
        snapshot = null;
    }

    private int countUpTo(long index) {
        return Math.toIntExact(index - base);
    }
}
