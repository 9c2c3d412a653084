package io.reactorraft.spring.boot.internal.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.List;
import org.springframework.util.DigestUtils;

/**
 * The line of each key that an import has stored. A key is kept as 96 bits of its hash, so it takes less than 50 bytes here, which is less than
 * its row takes in the table. Two keys with the same hash would only stop the import. For one thread.
 */
final class ImportedKeys {
    /** So many rows take more than 2 GiB of the tables' quota. */
    static final int MAX_KEYS = 25_000_000;

    private static final long LINE = 0xFFFF_FFFFL;

    private final int maxKeys;

    /** Open addressing, with two elements for each key. The lower half of the second element is the line, or 0 in a free slot. */
    private long[] slots = new long[32];

    private int size;

    ImportedKeys(int maxKeys) {
        this.maxKeys = maxKeys;
    }

    /** Throws if so many more keys would exceed the limit. */
    void checkRoomFor(int keys) {
        if (size + keys > maxKeys) {
            throw new IllegalArgumentException("a file may have at most " + maxKeys + " rows: split it");
        }
    }

    /** Returns 0 for a new key. */
    int lineOf(List<String> key) {
        ByteBuffer hash = hashOf(key);
        return (int) slots[find(hash.getLong(), hash.getLong()) + 1];
    }

    /** Adds a new key, whose line is at least 1. */
    void add(List<String> key, int line) {
        ByteBuffer hash = hashOf(key);
        put(hash.getLong(), (hash.getLong() & ~LINE) | (line & LINE));
        if (++size > slots.length / 8 * 3) {
            long[] old = slots;
            slots = new long[2 * old.length];
            for (int i = 0; i < old.length; i += 2) {
                if (old[i + 1] != 0) {
                    put(old[i], old[i + 1]);
                }
            }
        }
    }

    private void put(long first, long second) {
        int slot = find(first, second);
        slots[slot] = first;
        slots[slot + 1] = second;
    }

    /** Returns the slot that has this hash, or else the free slot for it. */
    private int find(long first, long second) {
        int mask = slots.length - 2;
        int slot = (int) first & mask;
        while (slots[slot + 1] != 0 && (slots[slot] != first || ((slots[slot + 1] ^ second) & ~LINE) != 0)) {
            slot = (slot + 2) & mask;
        }
        return slot;
    }

    private static ByteBuffer hashOf(List<String> key) {
        return ByteBuffer.wrap(DigestUtils.md5Digest(RowLines.writeKey(key).getBytes(UTF_8)));
    }
}
