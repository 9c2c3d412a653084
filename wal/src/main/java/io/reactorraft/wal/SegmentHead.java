package io.reactorraft.wal;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.proto.GroupStart;
import io.reactorraft.proto.SegmentStart;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The header of a segment, which names its owner, its predecessor, and the state of every group at its start. */
record SegmentHead(Segment segment, SegmentStart start) {

    /** The number of the last record before this segment. */
    long previous() {
        return start.getPreviousRecord();
    }

    /** The number of the last record of this header. */
    long lastRecord() {
        return previous() + 1 + start.getGroups();
    }

    /** The checksum seed for all records after the first one. */
    long seed() {
        return start.getChecksumSeed();
    }

    /** Whether this format version allows deleted groups and gaps in the group numbers. */
    boolean knowsDeletions() {
        return start.getFormatVersion() >= RecordLayout.FORMAT_WITH_DELETIONS;
    }

    ByteString dataId() {
        return start.getDataId();
    }

    /** Reads the header from the start of a segment, and sets the reader's checksum seed. Returns null if the header is incomplete. */
    static @Nullable SegmentHead read(Segment segment, RecordReader reader) throws IOException {
        if (!reader.next()) {
            return null;
        }
        if (reader.type() != RecordType.SEGMENT_START) {
            reader.refuse("the first record is not the start of a segment");
            return null;
        }
        try {
            SegmentStart start = SegmentStart.parseFrom(reader.payload());
            reader.seed(start.getChecksumSeed());
            for (int read = 0; read < start.getGroups(); read++) {
                if (!reader.next()) {
                    return null;
                }
                if (reader.type() != RecordType.GROUP_START) {
                    reader.refuse("the head has fewer groups than it says");
                    return null;
                }
                if (reader.number() != start.getPreviousRecord() + 2 + read) {
                    reader.refuse("the head ends where that of an earlier segment in this file goes on");
                    return null;
                }
                var _ = GroupStart.parseFrom(reader.payload()); // only checks that it can be decoded
            }
            return new SegmentHead(segment, start);
        } catch (InvalidProtocolBufferException e) {
            reader.refuse("the head cannot be decoded (" + e.getMessage() + ")");
            return null;
        }
    }
}
