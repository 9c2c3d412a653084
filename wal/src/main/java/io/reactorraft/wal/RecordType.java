package io.reactorraft.wal;

import org.jspecify.annotations.Nullable;

/** The type of a record. The codes are on disk: a code once used is never used again. */
enum RecordType {
    /** A {@code SegmentStart}: the first record of a segment. */
    SEGMENT_START(1),
    /** A {@code GroupStart}: a group as it stands here. */
    GROUP_START(2),
    ENTRY(3),
    /** A {@code Truncation}: entries after one are gone. */
    TRUNCATE(4),
    HARD_STATE(5),
    /** A {@code SnapshotMetadata}. */
    SNAPSHOT_MARK(6),
    /** A {@code GroupStart} with the id alone: the group is gone, and its number is free. */
    GROUP_DELETED(7),
    /** A {@code GroupStart} with the id alone: a new group may have the id of a deleted one. */
    ID_REUSED(8),
    /** A {@code GroupStart} of an empty group with a data id of its own. It may have the id of a deleted group. */
    GROUP_REJOINED(9);

    private static final RecordType[] ALL = values();

    private final byte code;

    RecordType(int code) {
        this.code = (byte) code;
    }

    byte code() {
        return code;
    }

    /** The type of a code; null where no version so far has used it. */
    static @Nullable RecordType of(byte code) {
        for (RecordType type : ALL) {
            if (type.code == code) {
                return type;
            }
        }
        return null;
    }
}
