package io.reactorraft.testkit.internal.world;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * How often each byte occurs in a snapshot. Two snapshots of one state have equal counts, even if a hash map wrote its entries
 * in another order. One thread at a time.
 */
public final class ByteCounts {
    private final long[] counts = new long[256];

    /** Counts the remaining bytes, and leaves the buffer as it is. */
    public void add(ByteBuffer buffer) {
        for (int i = buffer.position(); i < buffer.limit(); i++) {
            counts[buffer.get(i) & 0xFF]++;
        }
    }

    /** A hash of the counts, for comparing them between JVMs. */
    public long fingerprint() {
        long hash = 0;
        for (long count : counts) {
            hash = (hash + count) * 0x9E3779B97F4A7C15L;
            hash ^= hash >>> 29;
        }
        return hash;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ByteCounts that && Arrays.equals(counts, that.counts);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(counts);
    }
}
