package io.reactorraft.coordination.internal.store;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.store.proto.Cause;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One change of one key, as the history keeps it and watchers receive it. Immutable.
 *
 * @param revision the store's revision after this change
 * @param value the new value, or null if the key was deleted
 * @param reach tells a watcher whether more of the transaction follows: a watcher whose prefix has fewer bytes than
 *     this gets a later change of the same transaction. The keys that expire in one entry count as a transaction, and
 *     so do the keys that end with one session
 */
public record Change(
        long revision, ByteString key, @Nullable Versioned value, Cause cause, int reach) {
    /** The reach of the last change of a transaction, and of a change that stands alone. */
    public static final int LAST = 0;

    private static final int DOMAIN = 2;

    /**
     * The bytes that a change counts beside its key and value, for the tree nodes that it does not share with the next
     * revision.
     */
    public static final long OVERHEAD_BYTES = 512;

    /** A plain put or delete. */
    public Change(long revision, ByteString key, @Nullable Versioned value) {
        this(revision, key, value, Cause.WRITTEN, LAST);
    }

    /** The reach of each change of a transaction, from their keys. With it, no watcher has to look ahead in the history. */
    static int[] reaches(List<ByteString> keys) {
        int[] reaches = new int[keys.size()];
        NavigableSet<ByteString> later = new TreeSet<>(ByteString.unsignedLexicographicalComparator());
        for (int i = keys.size() - 2; i >= 0; i--) {
            later.add(keys.get(i + 1));
            // In a sorted set, one of a key's two neighbours shares the longest prefix with the key.
            ByteString key = keys.get(i);
            reaches[i] = 1 + Math.max(sharedBytes(key, later.lower(key)), sharedBytes(key, later.higher(key)));
        }
        return reaches;
    }

    private static int sharedBytes(ByteString key, @Nullable ByteString other) {
        return other == null ? 0 : key.asReadOnlyByteBuffer().mismatch(other.asReadOnlyByteBuffer());
    }

    public boolean isDelete() {
        return value == null;
    }

    public boolean endsTransaction() {
        return reach == LAST;
    }

    /** Whether a later change of the same transaction is under this prefix of the key. */
    public boolean isFollowedUnder(ByteString prefix) {
        return prefix.size() < reach;
    }

    /** The same change, with other copies of its bytes. */
    Change with(ByteString sameKey, @Nullable Versioned sameValue) {
        return new Change(revision, sameKey, sameValue, cause, reach);
    }

    /** Returns the memory that this change takes in the history, estimated in the same way on every replica. */
    public long weight() {
        return OVERHEAD_BYTES + contentBytes();
    }

    /** Returns the size of the key and the value. */
    public long contentBytes() {
        return (long) key.size() + (value == null ? 0 : value.value().size());
    }

    /** The hash of the change; {@code valueHash} is that of its value, or 0. */
    public long hash(long valueHash) {
        Digest digest = Digest.of(DOMAIN).add(revision).add(key).add(valueHash);
        // A plain change has the hash that earlier releases give it.
        return cause == Cause.WRITTEN && endsTransaction()
                ? digest.value()
                : digest.add(cause.getNumber()).add(reach).value();
    }
}
