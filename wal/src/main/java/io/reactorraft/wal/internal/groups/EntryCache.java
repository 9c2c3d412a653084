package io.reactorraft.wal.internal.groups;

import io.reactorraft.proto.Entry;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Caches a contiguous range of a group's newest entries. The oldest entries are evicted at the size limit. Not thread-safe. */
final class EntryCache {

    /** The estimated heap overhead of an entry's objects. */
    static final int OVERHEAD = 96;

    /** The number of generations (age classes of cached entries) that are tracked. See {@link CacheBudget}. */
    static final int GENERATIONS = 3;

    private static final int LEAST_SLOTS = 16;

    private final long limitBytes;
    private @Nullable Entry[] ring = new @Nullable Entry[LEAST_SLOTS];

    /** The first index after each generation (age class of cached entries), newest first. */
    private final long[] generationEnds = new long[GENERATIONS];

    private long first = 1;
    private long next = 1;
    private long bytes;

    EntryCache(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** Appends an entry. If it does not directly follow the last entry, the cache is cleared first. */
    void append(Entry entry) {
        if (entry.getIndex() != next) {
            truncate(0);
            first = entry.getIndex();
            next = first;
        }
        if (next - first == ring.length) {
            resize(ring.length * 2);
        }
        ring[slot(next)] = entry;
        next++;
        bytes += cost(entry);
        while (bytes > limitBytes) {
            drop(first++);
        }
    }

    long bytes() {
        return bytes;
    }

    @Nullable
    Entry get(long index) {
        return index >= first && index < next ? ring[slot(index)] : null;
    }

    /** Adds the entries from {@code from} up to, but excluding, {@code to}. Stops at an entry that is not cached or does not fit. */
    void collect(long from, long to, EntryBudget budget) {
        for (long index = from; index < to; index++) {
            Entry entry = get(index);
            if (entry == null || !budget.add(entry)) {
                return;
            }
        }
    }

    void truncate(long after) {
        while (next > first && next > after + 1) {
            drop(--next);
        }
        shrink();
    }

    void compact(long upTo) {
        while (first < next && first <= upTo) {
            drop(first++);
        }
        shrink();
    }

    void endGeneration() {
        System.arraycopy(generationEnds, 0, generationEnds, 1, GENERATIONS - 1);
        generationEnds[0] = next;
    }

    /** Evicts all entries except those of the newest {@code count} generations (age classes, see {@link CacheBudget}). */
    void keepGenerations(int count) {
        compact(generationEnds[count] - 1);
    }

    /**
     * Evicts entries up to {@code upTo}, which are no longer needed, so that the garbage collector does not keep copying them. An eighth of
     * the limit stays cached, so that a follower that becomes leader can usually catch up its peers from memory.
     */
    void evict(long upTo) {
        while (first < next && first <= upTo && bytes - cost(Objects.requireNonNull(get(first))) >= limitBytes / 8) {
            drop(first++);
        }
        shrink();
    }

    private void drop(long index) {
        bytes -= cost(Objects.requireNonNull(ring[slot(index)]));
        ring[slot(index)] = null;
    }

    /** Shrinks the array after a burst, because empty slots count towards no limit. */
    private void shrink() {
        if (ring.length > LEAST_SLOTS && next - first < ring.length / 8) {
            resize(Math.max(LEAST_SLOTS, 4 * Integer.highestOneBit((int) (next - first))));
        }
    }

    private void resize(int slots) {
        @Nullable Entry[] other = new @Nullable Entry[slots];
        for (long index = first; index < next; index++) {
            other[(int) (index & (slots - 1))] = ring[slot(index)];
        }
        ring = other;
    }

    private int slot(long index) {
        return (int) (index & (ring.length - 1));
    }

    private static long cost(Entry entry) {
        return (long) entry.getSerializedSize() + OVERHEAD;
    }
}
