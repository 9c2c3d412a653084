package io.reactorraft.wal;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/**
 * The checksum of a record: CRC-32C, begun with a seed that only the log knows.
 *
 * <p>Recovery looks for records after a torn tail, as one that is whole may prove that the tail had been durable. Without a
 * seed a command could hold bytes that look like such a record, and make a node refuse to start. The first record of a
 * segment tells the seed, so it alone goes without; it is never looked for anywhere but at its place.
 *
 * <p>Not thread-safe.
 */
final class RecordChecksum {
    private final CRC32C crc = new CRC32C();
    private final byte[] seed = new byte[Long.BYTES];

    RecordChecksum(long seed) {
        seed(seed);
    }

    /** From here on of another log. */
    void seed(long other) {
        ByteBuffer.wrap(seed).order(ByteOrder.LITTLE_ENDIAN).putLong(other);
    }

    /** Begins the checksum of a record of that type. */
    RecordChecksum begin(byte type) {
        return begin(type != RecordType.SEGMENT_START.code());
    }

    RecordChecksum begin(boolean seeded) {
        crc.reset();
        crc.update(seed, 0, seeded ? seed.length : 0);
        return this;
    }

    /** Clears the buffer's position and limit. */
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
