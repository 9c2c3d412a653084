package io.reactorraft.wal;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/**
 * The checksum of a record: CRC-32C with a random seed that clients do not know. Not thread-safe.
 *
 * <p>Recovery searches for valid records after an incomplete write, because such a record can prove that durable data was lost. Without the
 * seed, a client's command could contain bytes that look like such a record, and prevent the node from starting. The first record of a
 * segment stores the seed, so only its checksum is unseeded. The search ignores records of that type.
 */
final class RecordChecksum {
    private final CRC32C crc = new CRC32C();
    private final byte[] seed = new byte[Long.BYTES];

    RecordChecksum(long seed) {
        seed(seed);
    }

    void seed(long other) {
        ByteBuffer.wrap(seed).order(ByteOrder.LITTLE_ENDIAN).putLong(other);
    }

    RecordChecksum begin(byte type) {
        return begin(type != RecordType.SEGMENT_START.code());
    }

    RecordChecksum begin(boolean seeded) {
        crc.reset();
        crc.update(seed, 0, seeded ? seed.length : 0);
        return this;
    }

    /** Adds the bytes to the checksum, and resets the buffer's position and limit. */
    RecordChecksum update(ByteBuffer bytes, int from, int length) {
        crc.update(bytes.limit(from + length).position(from));
        bytes.clear();
        return this;
    }

    void update(byte[] bytes, int from, int length) {
        crc.update(bytes, from, length);
    }

    int value() {
        return (int) crc.getValue();
    }
}
