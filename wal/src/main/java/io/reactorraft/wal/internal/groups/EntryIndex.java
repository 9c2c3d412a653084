package io.reactorraft.wal.internal.groups;

import java.util.Arrays;

/**
 * A sparse index of the disk positions of a group's entries. Each indexed entry is a <em>waypoint</em>, from which a short scan finds the
 * entries up to the next waypoint. Those entries are stored in order, in the same segment. Not thread-safe.
 *
 * <p>A waypoint is added after {@value #ENTRIES} entries or {@value #BYTES} bytes, in each new segment, after more than {@value #GAP_BYTES}
 * bytes of other groups' records, and after a truncation.
 *
 * <p>A position is a {@code long} with the segment number in its upper half and a file offset in its lower half. The offset points to a
 * batch of records while the log has one group, and to a record otherwise.
 */
public final class EntryIndex {
    static final int ENTRIES = 128;
    static final int BYTES = 64 << 10;
    static final int GAP_BYTES = 1 << 10;

    /** Flags a disk position that points to a record, and not to a batch of records. Offsets are multiples of four, so the bit is free. */
    private static final long OF_RECORD = 1;

    private static final int LEAST_CAPACITY = 4;

    /** The indexed entries (waypoints), in ascending order. They are primitive arrays because many busy groups can have a million. */
    private long[] indexes = new long[LEAST_CAPACITY];

    private long[] positions = new long[LEAST_CAPACITY];
    private int size;

    /** The log index of the last entry whose disk position is stored. Resetting {@code lastPosition} forces the next one to be stored. */
    private long lastIndex;

    private long lastPosition = Long.MIN_VALUE;

    /** The disk position (segment and offset) at which the group's latest entry ends. */
    private long lastEnd;

    public static long position(int cycle, int offset) {
        return (long) cycle << 32 | offset;
    }

    /** Returns the disk position of the record that starts {@code bytes} after the start of its batch, which is at {@code document}. */
    public static long ofRecord(long document, int bytes) {
        return (document + bytes) | OF_RECORD;
    }

    public static boolean isOfRecord(long position) {
        return (position & OF_RECORD) != 0;
    }

    public static int cycle(long position) {
        return (int) (position >>> 32);
    }

    public static int offset(long position) {
        return (int) (position & ~OF_RECORD);
    }

    /** Announces a contiguous run of entries. Its first entry will be indexed if too much data of other groups precedes the run. */
    void beginRow(long position, int bytes) {
        boolean followsDocument = !isOfRecord(lastPosition);
        if (isOfRecord(position) && (followsDocument || position - lastEnd > GAP_BYTES)) {
            lastPosition = Long.MIN_VALUE;
        }
        lastEnd = position + bytes;
    }

    /** Registers the next entry, and stores its disk position if the previous stored position is too far away. */
    void append(long index, long position) {
        long bytes = position - lastPosition;
        boolean isNear = bytes == 0 || (bytes > 0 && bytes < BYTES && index - lastIndex < ENTRIES);
        if (!isNear) {
            if (size == indexes.length) {
                resize(0, size + size / 2);
            }
            indexes[size] = index;
            positions[size++] = position;
            lastIndex = index;
            lastPosition = position;
        }
    }

    void truncate(long after) {
        size = countUpTo(after);
        lastPosition = Long.MIN_VALUE;
        if (size == 0) {
            resize(0, LEAST_CAPACITY);
        }
    }

    /** Drops the positions before segment {@code cycle}. Returns the lowest remaining index, or {@code otherwise} if none remains. */
    long compact(int cycle, long otherwise) {
        int gone = countBefore(cycle);
        if (gone > 0) {
            size -= gone;
            resize(gone, Math.max(size, LEAST_CAPACITY));
        }
        return size == 0 ? otherwise : indexes[0];
    }

    /** Returns the lowest index in this segment or a later one, or {@code otherwise} if there is none. */
    long firstFrom(int cycle, long otherwise) {
        int before = countBefore(cycle);
        return before == size ? otherwise : indexes[before];
    }

    int countFrom(int cycle) {
        return size - countBefore(cycle);
    }

    /** Returns the disk position (segment and offset) from which to scan for the entry at {@code index}. */
    long positionBefore(long index) {
        int count = countUpTo(index);
        if (count == 0) {
            throw new IllegalStateException("no waypoint before " + index);
        }
        return positions[count - 1];
    }

    /** Returns the first log index after {@code index} whose disk position is stored, but at most {@code end}. */
    long runEnd(long index, long end) {
        int count = countUpTo(index);
        return count == size ? end : Math.min(end, indexes[count]);
    }

    private int countUpTo(long index) {
        int found = Arrays.binarySearch(indexes, 0, size, index);
        return found >= 0 ? found + 1 : -found - 1;
    }

    private int countBefore(int cycle) {
        return -Arrays.binarySearch(positions, 0, size, position(cycle, 0) - 1) - 1; // the key is never found
    }

    private void resize(int from, int capacity) {
        indexes = Arrays.copyOfRange(indexes, from, from + capacity);
        positions = Arrays.copyOfRange(positions, from, from + capacity);
    }
}
