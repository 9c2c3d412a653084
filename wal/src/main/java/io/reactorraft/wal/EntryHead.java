package io.reactorraft.wal;

/**
 * Reads only the term and index of a stored entry, which is all that recovery needs. Not thread-safe.
 *
 * <p>The log serialises its own entries, and Protobuf writes fields in the order of their numbers, so these two fields come first.
 */
final class EntryHead {
    private static final int TERM = 1 << 3;
    private static final int INDEX = 2 << 3;

    private long term;
    private long index;
    private long at;

    /** Parses the entry at the given offset. The index is 0, which no entry has, if the bytes are not an entry. */
    void read(FileWindow window, long from, int length) {
        long end = from + length;
        at = from;
        term = field(window, TERM, end);
        index = field(window, INDEX, end);
    }

    long term() {
        return term;
    }

    long index() {
        return index;
    }

    private long field(FileWindow window, int tag, long end) {
        if (at >= end || window.get(at) != tag) {
            return 0;
        }
        at++;
        long value = 0;
        for (int shift = 0; shift < Long.SIZE && at < end; shift += 7) {
            byte next = window.get(at++);
            value |= (long) (next & 0x7F) << shift;
            if (next >= 0) {
                return value;
            }
        }
        return 0;
    }
}
