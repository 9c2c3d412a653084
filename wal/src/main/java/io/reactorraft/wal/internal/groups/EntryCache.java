package io.reactorraft.wal.internal.groups;

import io.reactorraft.proto.Entry;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The newest entries of a group, in memory. Contiguous up to the last one; the oldest go where the limit is reached.
 *
 * <p>Not thread-safe.
 */
final class EntryCache {

    /** What an entry costs beside its data: the objects around it. */
    static final int OVERHEAD = 96;

    /** The ends of so many generations are known, see {@link CacheBudget}. */
    static final int GENERATIONS = 3;

    private static final int LEAST_SLOTS = 16;

    private final long limitBytes;
    private @Nullable Entry[] ring = new @Nullable Entry[LEAST_SLOTS];

    /** The first index after each generation, newest first. */
    private final long[] generationEnds = new long[GENERATIONS];

    private long first = 1;
    private long next = 1;
    private long bytes;

    EntryCache(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** Adds the entry after the last one; any other empties the cache first. */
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

    /** What it takes: never more than its limit. */
    long bytes() {
        return bytes;
    }

    /** The entry at {@code index}; null where it is not in memory. */
    @Nullable
    Entry get(long index) {
        return index >= first && index < next ? ring[slot(index)] : null;
    }

    /** Hands over the entries from {@code from} up to {@code to}, until one is not in memory or does not fit. */
    void collect(long from, long to, EntryBudget budget) {
        for (long index = from; index < to; index++) {
            Entry entry = get(index);
            if (entry == null || !budget.add(entry)) {
                return;
            }
        }
    }

    /** Entries after this index are gone. */
    void truncate(long after) {
        while (next > first && next > after + 1) {
            drop(--next);
        }
        shrink();
    }

    /** Entries up to {@code upTo} are gone. */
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

    /** Drops what is older than so many generations. */
    void keepGenerations(int count) {
        compact(generationEnds[count] - 1);
    }

    /**
     * Nobody waits for entries up to {@code upTo}. They go, as the collector would copy them again and again. But an eighth of the limit
     * stays in use: a follower that becomes the leader then mostly has what the others lack.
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

    /** A group that was busy once is not to keep its slots: no limit counts them. */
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
