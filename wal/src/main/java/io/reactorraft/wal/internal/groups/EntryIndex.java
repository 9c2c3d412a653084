package io.reactorraft.wal.internal.groups;

import java.util.Arrays;

/**
 * A sparse index of the positions of a group's entries on disk. It holds waypoints, from which a short scan finds each
 * entry.
 *
 * <p>Entries from one waypoint's index up to the next one's lie in this order, in one segment, after that waypoint. One is set at
 * least every {@value #ENTRIES} entries or {@value #BYTES} bytes, at every new segment, after {@value #GAP_BYTES} bytes of other groups,
 * and wherever the order breaks. Not thread-safe.
 *
 * <p>A position is the segment's cycle in the upper and an offset in the lower half of a {@code long}. The offset is that of a document
 * while the log has one group, and else that of a record.
 */
public final class EntryIndex {
    static final int ENTRIES = 128;
    static final int BYTES = 64 << 10;
    static final int GAP_BYTES = 1 << 10;

    /** Marks the position of a record. Offsets are multiples of four, so the bit is free. */
    private static final long OF_RECORD = 1;

    private static final int LEAST_CAPACITY = 4;

    /** The waypoints: both arrays rise. Many busy groups have a million, so they are no objects. */
    private long[] indexes = new long[LEAST_CAPACITY];

    private long[] positions = new long[LEAST_CAPACITY];
    private int size;

    /** The last waypoint, unless the order broke since. */
    private long lastIndex;

    private long lastPosition = Long.MIN_VALUE;

    /** Where the group's latest entry ends. */
    private long lastEnd;

    /** The position of the document at this offset. */
    public static long position(int cycle, int offset) {
        return (long) cycle << 32 | offset;
    }

    /** The position of the record that begins so many bytes after a document's position. */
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

    /** The next entries lie in a row, in so many bytes from this position on. */
    void beginRow(long position, int bytes) {
        boolean followsDocument = !isOfRecord(lastPosition);
        if (isOfRecord(position) && (followsDocument || position - lastEnd > GAP_BYTES)) {
            lastPosition = Long.MIN_VALUE;
        }
        lastEnd = position + bytes;
    }

    /** The entry at {@code index}, which is the next one, lies at {@code position}. */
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

    /** Entries after this index are gone. */
    void truncate(long after) {
        size = countUpTo(after);
        lastPosition = Long.MIN_VALUE;
        if (size == 0) {
            resize(0, LEAST_CAPACITY);
        }
    }

    /**
     * Segments before {@code cycle} are gone.
     *
     * @return the lowest index that is still on disk; {@code otherwise} where none is
     */
    long compact(int cycle, long otherwise) {
        int gone = countBefore(cycle);
        if (gone > 0) {
            size -= gone;
            resize(gone, Math.max(size, LEAST_CAPACITY));
        }
        return size == 0 ? otherwise : indexes[0];
    }

    /** The lowest index in this segment or a later one; {@code otherwise} where none is. */
    long firstFrom(int cycle, long otherwise) {
        int before = countBefore(cycle);
        return before == size ? otherwise : indexes[before];
    }

    /** How many waypoints lie in this segment and later ones. */
    int countFrom(int cycle) {
        return size - countBefore(cycle);
    }

    /** From where to walk to the entry at {@code index}. */
    long positionBefore(long index) {
        int count = countUpTo(index);
        if (count == 0) {
            throw new IllegalStateException("no waypoint before " + index);
        }
        return positions[count - 1];
    }

    /** One past the last index that lies after the waypoint of {@code index}; {@code end} after the last waypoint. */
    long runEnd(long index, long end) {
        int count = countUpTo(index);
        return count == size ? end : Math.min(end, indexes[count]);
    }

    private int countUpTo(long index) {
        int found = Arrays.binarySearch(indexes, 0, size, index);
        return found >= 0 ? found + 1 : -found - 1;
    }

    private int countBefore(int cycle) {
        return -Arrays.binarySearch(positions, 0, size, position(cycle, 0) - 1) - 1; // no position is that one
    }

    private void resize(int from, int capacity) {
        indexes = Arrays.copyOfRange(indexes, from, from + capacity);
        positions = Arrays.copyOfRange(positions, from, from + capacity);
    }
}
