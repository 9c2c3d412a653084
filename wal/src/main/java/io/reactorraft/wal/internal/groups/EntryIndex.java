package io.reactorraft.wal.internal.groups;

import java.util.Map;
import java.util.TreeMap;

/**
 * Where on disk the entries of a group lie: not of each one, but waypoints from which a short walk finds it.
 *
 * <p>Entries from one waypoint's index up to the next one's lie in this order, in one segment, after that waypoint. One is set at
 * least every {@value #ENTRIES} entries or {@value #BYTES} bytes, at every new segment and wherever the order breaks. Not
 * thread-safe.
 *
 * <p>A position is the segment's cycle in the upper and the offset of the document in the lower half of a {@code long}.
 */
public final class EntryIndex {
    static final int ENTRIES = 128;
    static final int BYTES = 64 << 10;

    /** Positions by the first index that lies there. */
    private final TreeMap<Long, Long> waypoints = new TreeMap<>();

    /** The last waypoint, unless the order broke since. */
    private long lastIndex;

    private long lastPosition = Long.MIN_VALUE;

    public static long position(int cycle, int offset) {
        return (long) cycle << 32 | offset;
    }

    public static int cycle(long position) {
        return (int) (position >>> 32);
    }

    public static int offset(long position) {
        return (int) position;
    }

    /** The entry at {@code index}, which is the next one, lies at {@code position}. */
    void append(long index, long position) {
        long bytes = position - lastPosition;
        boolean isNear = bytes == 0 || (bytes > 0 && bytes < BYTES && index - lastIndex < ENTRIES);
        if (!isNear) {
            waypoints.put(index, position);
            lastIndex = index;
            lastPosition = position;
        }
    }

    /** Entries after this index are gone. */
    void truncate(long after) {
        waypoints.tailMap(after, false).clear();
        lastPosition = Long.MIN_VALUE;
    }

    /**
     * Segments before {@code cycle} are gone.
     *
     * @return the lowest index that is still on disk; {@code otherwise} where none is
     */
    long compact(int cycle, long otherwise) {
        Map.Entry<Long, Long> first = waypoints.firstEntry();
        while (first != null && cycle(first.getValue()) < cycle) {
            waypoints.pollFirstEntry();
            first = waypoints.firstEntry();
        }
        return first == null ? otherwise : first.getKey();
    }

    /** From where to walk to the entry at {@code index}. */
    long positionBefore(long index) {
        Map.Entry<Long, Long> waypoint = waypoints.floorEntry(index);
        if (waypoint == null) {
            throw new IllegalStateException("no waypoint before " + index);
        }
        return waypoint.getValue();
    }

    /** One past the last index that lies after the waypoint of {@code index}; {@code end} after the last waypoint. */
    long runEnd(long index, long end) {
        Long next = waypoints.higherKey(index);
        return next == null ? end : Math.min(end, next);
    }
}
