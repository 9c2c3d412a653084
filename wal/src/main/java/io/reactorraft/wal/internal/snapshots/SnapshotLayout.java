package io.reactorraft.wal.internal.snapshots;

import io.reactorraft.spi.SnapshotStore;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** The byte layout of a snapshot file. All numbers are little-endian. */
final class SnapshotLayout {
    static final int FORMAT_VERSION = 1;

    /** The ASCII bytes "RRSN". */
    static final int MAGIC = 0x4E535252;

    /** The size of the magic number, checksum and length that precede the header message. */
    static final int HEAD_BYTES = 12;

    /** The limit for the header, which holds the replicated metadata. A larger length is treated as damage. */
    static final int MAX_HEAD_BYTES = 64 << 20;

    static final int FRAME_BYTES = 8;
    static final int END = 0xFFFF_FFFF;

    /**
     * The maximum size of a buffer of snapshot content. Each buffer is stored as one frame, which is verified before it is emitted and so
     * must fit into memory.
     */
    static final int MAX_BUFFER_BYTES = SnapshotStore.MAX_BUFFER_BYTES;

    private SnapshotLayout() {}

    /** Returns the CRC-32C of a buffer and its length. The length is included so that a run of zeros in the file is not a valid frame. */
    static int frameChecksum(ByteBuffer buffer) {
        CRC32C crc = new CRC32C();
        int length = buffer.remaining();
        for (int shift = 0; shift < Integer.SIZE; shift += Byte.SIZE) {
            crc.update(length >>> shift);
        }
        crc.update(buffer.duplicate());
        return (int) crc.getValue();
    }
}
