package io.reactorraft.coordination.internal.store;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The value of a key. Immutable, so that it may leave the apply thread.
 *
 * @param revision the store's revision at the key's last change; 1 or higher
 * @param lifetime null: the key does not end by itself
 */
public record Versioned(
        ByteString value, long revision, @Nullable Lifetime lifetime) {

    private static final int VALUE_DOMAIN = 1;
    private static final int ENTRY_DOMAIN = 3;

    /** The bytes that an entry counts beside its key and value. A {@link SortedTree.Node} takes no more. */
    private static final long OVERHEAD_BYTES = 64;

    /** The bytes that a lifetime takes in the entry and in {@link Lifetimes}. */
    private static final long LIFETIME_BYTES = 128;

    /** A permanent value. */
    public Versioned(ByteString value, long revision) {
        this(value, revision, null);
    }

    /** Returns the bytes that the entry counts against the quota. */
    long weight(int keyLength) {
        return weight(keyLength, value, lifetime != null);
    }

    /** The same for an entry that is not made yet. */
    public static long weight(int keyLength, ByteString value, boolean hasLifetime) {
        return OVERHEAD_BYTES + keyLength + value.size() + (hasLifetime ? LIFETIME_BYTES : 0);
    }

    /** The hash of the value alone. Reads all of it. */
    public long valueHash() {
        return Digest.of(VALUE_DOMAIN).add(value).value();
    }

    /** The hash of an entry, whose value has this hash. */
    public static long hash(ByteString key, long revision, long valueHash) {
        return Digest.of(ENTRY_DOMAIN).add(key).add(revision).add(valueHash).value();
    }
}
