package io.reactorraft.wal;

import org.jspecify.annotations.Nullable;

/** The type of a record. The codes are stored on disk, so a code must never be reused. */
enum RecordType {
    /** A {@code SegmentStart}: the first record of a segment. */
    SEGMENT_START(1),
    /** A {@code GroupStart}: the state of a group at this point in the log. */
    GROUP_START(2),
    ENTRY(3),
    /** A {@code Truncation}: the entries after an index are removed. */
    TRUNCATE(4),
    HARD_STATE(5),
    /** A {@code SnapshotMetadata}: the snapshot that it describes is durable. */
    SNAPSHOT_MARK(6),
    /** A {@code GroupStart} with only the id: the group is deleted, and its number is free. */
    GROUP_DELETED(7),
    /** A {@code GroupStart} with only the id: a new group may use the id of this deleted group. */
    ID_REUSED(8),
    /** A {@code GroupStart} of an empty group that rejoins as a new member. The group id may be that of a deleted group. */
    GROUP_REJOINED(9);

    private static final RecordType[] ALL = values();

    private final byte code;

    RecordType(int code) {
        this.code = (byte) code;
    }

    byte code() {
        return code;
    }

    /** Returns the type with this code, or null if the code is unknown. */
    static @Nullable RecordType of(byte code) {
        for (RecordType type : ALL) {
            if (type.code == code) {
                return type;
            }
        }
        return null;
    }
}
