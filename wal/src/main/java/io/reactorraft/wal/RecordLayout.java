package io.reactorraft.wal;

/** The offsets of a record's fields. All numbers are little-endian, and records are aligned to four bytes. */
final class RecordLayout {
    static final int CRC = 0;
    static final int LENGTH = 4;
    static final int NUMBER = 8;
    static final int TYPE = 16;
    static final int FLAGS = 17;
    static final int PAYLOAD = 20;

    /** The maximum overhead of an entry of up to 2 MiB: record header, term, index, type, length and padding. */
    static final int OVERHEAD = 56;

    /** The maximum payload size, which is a quarter of the largest segment. */
    static final int MAX_PAYLOAD = 1 << 28;

    /** The version of the log format that is written, as stored in SegmentStart. All earlier versions are read. */
    static final int FORMAT_VERSION = 3;

    /** The first version in which groups can be deleted. */
    static final int FORMAT_WITH_DELETIONS = 2;

    /** Flags the last record of a batch, so that a scan that started inside the batch can find Chronicle's header of the next one. */
    static final byte LAST_OF_DOCUMENT = 1;

    /** Flags the record of a snapshot whose last entry was not in the log. The group's log restarts, empty, after the snapshot. */
    static final byte LOG_BEGINS = 2;

    /**
     * The upper four flag bits count the preceding records that were not yet fsynced when this record was written, capped at
     * {@link #UNSYNCED_MANY}. If a valid record's count is below the cap, and more records than that are missing before it, durable data
     * was lost. The log is then damaged, and did not merely end in an incomplete write.
     */
    private static final int UNSYNCED_SHIFT = 4;

    static final int UNSYNCED_MANY = 15;

    private RecordLayout() {}

    static byte withUnsynced(byte flags, long unsynced) {
        return (byte) (flags | Math.min(unsynced, UNSYNCED_MANY) << UNSYNCED_SHIFT);
    }

    /** Returns how many preceding records were not yet fsynced, capped at {@link #UNSYNCED_MANY}. */
    static int unsynced(byte flags) {
        return (flags & 0xFF) >>> UNSYNCED_SHIFT;
    }

    /** Returns the size of a record, including its header and padding. */
    static int sizeOf(int payloadBytes) {
        return (PAYLOAD + payloadBytes + 3) & ~3;
    }
}
