package io.reactorraft.coordination.store;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * One change of one key. Immutable.
 *
 * @param revision the store's, once it was made
 * @param value what the key was set to; null: its value was taken away
 */
public record Change(
        long revision, ByteString key, @Nullable Versioned value) {

    private static final int DOMAIN = 2;

    /** What each change costs beside its key and value: the paths of the tree that it does not share with the next. */
    static final long OVERHEAD_BYTES = 512;

    public boolean isDelete() {
        return value == null;
    }

    /** How much memory keeping it takes, by a rule that is the same on every replica. */
    long weight() {
        return OVERHEAD_BYTES + key.size() + (value == null ? 0 : value.value().size());
    }

    /** The hash of the change; {@code valueHash} is that of its value, or 0. */
    long hash(long valueHash) {
        return Digest.of(DOMAIN).add(revision).add(key).add(valueHash).value();
    }
}
