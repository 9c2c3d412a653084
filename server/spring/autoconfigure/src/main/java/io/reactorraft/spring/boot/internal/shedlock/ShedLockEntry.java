package io.reactorraft.spring.boot.internal.shedlock;

import io.reactorraft.Codec;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.UUID;
import net.javacrumbs.shedlock.core.ClockProvider;

/**
 * A lock of ShedLock in the shared map. The map's name and these 32 bytes are stored data, so neither may change.
 *
 * @param until when the lock ends, by the clock of whoever reads the entry
 * @param id new with each take, so that a former holder cannot unlock or extend the lock
 */
record ShedLockEntry(Instant until, UUID id) {
    static final String MAP = "shedlock";
    static final Codec<ShedLockEntry> CODEC = Codec.of(ShedLockEntry::encode, ShedLockEntry::decode);

    /** An entry that nobody can unlock. */
    static ShedLockEntry withoutHolder(Instant until) {
        return new ShedLockEntry(until, UUID.randomUUID());
    }

    boolean lasts() {
        return until.isAfter(ClockProvider.now());
    }

    private ByteBuffer encode() {
        return ByteBuffer.allocate(4 * Long.BYTES)
                .putLong(until.getEpochSecond())
                .putLong(until.getNano())
                .putLong(id.getMostSignificantBits())
                .putLong(id.getLeastSignificantBits())
                .flip();
    }

    private static ShedLockEntry decode(ByteBuffer bytes) {
        return new ShedLockEntry(
                Instant.ofEpochSecond(bytes.getLong(), bytes.getLong()), new UUID(bytes.getLong(), bytes.getLong()));
    }
}
