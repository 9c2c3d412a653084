package io.reactorraft.coordination.internal.store;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A 64-bit hash that is the same on every machine and in every version: hashes of states are compared between replicas,
 * and those of commands are kept in snapshots. Finds accidents, not attackers.
 *
 * <p>A set of things is hashed as the sum of their hashes, so that adding and removing one costs no more than that one.
 */
public final class Digest {

    /**
     * Both multipliers are odd and have about half of their bits set, so a multiplication spreads each bit over all
     * higher bits.
     */
    private static final long SPREAD = 0x9E3779B97F4A7C15L;

    private static final long SPREAD_AGAIN = 0xD6E8FEB86659FD93L;

    private long state;

    private Digest() {}

    /**
     * Begins a hash. Each kind of value has its own domain, so that equal fields of different kinds give different
     * hashes.
     */
    public static Digest of(int domain) {
        return new Digest().add(domain);
    }

    public Digest add(long value) {
        state = mixed((state ^ value) * SPREAD);
        return this;
    }

    public Digest add(ByteString value) {
        ByteBuffer bytes = value.asReadOnlyByteBuffer().order(ByteOrder.LITTLE_ENDIAN);
        add(bytes.remaining()); // the length makes ("ab", "c") differ from ("a", "bc")
        while (bytes.remaining() >= Long.BYTES) {
            state = Long.rotateLeft((state ^ bytes.getLong()) * SPREAD, 29) * SPREAD_AGAIN;
        }
        long rest = 0;
        while (bytes.hasRemaining()) {
            rest = rest << Byte.SIZE | (bytes.get() & 0xFF);
        }
        return add(rest);
    }

    public long value() {
        return mixed(state);
    }

    private static long mixed(long value) {
        long once = (value ^ value >>> 32) * SPREAD_AGAIN;
        long twice = (once ^ once >>> 29) * SPREAD;
        return twice ^ twice >>> 32;
    }
}
