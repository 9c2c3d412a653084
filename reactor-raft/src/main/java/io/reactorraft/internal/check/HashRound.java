package io.reactorraft.internal.check;

import io.reactorraft.internal.state.PartState;
import io.reactorraft.proto.Check;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The comparison of the states at one index. It needs this member's hashes and the leader's check, which come in either order.
 *
 * <p><b>Threads.</b> Any.
 */
final class HashRound {
    final long index;
    final long skippedIndex;
    private @Nullable List<Hash> own;
    private @Nullable Check ofLeader;

    /** One hash of this member, with its key in {@link Check#getHashesMap}. */
    record Hash(PartState part, String key, long value) {}

    HashRound(long index, long skippedIndex) {
        this.index = index;
        this.skippedIndex = skippedIndex;
    }

    /** Returns the leader's check if that has come first. */
    synchronized @Nullable Check hashed(List<Hash> hashes) {
        own = hashes;
        return ofLeader;
    }

    /** Returns this member's hashes if they have come first. */
    synchronized @Nullable List<Hash> answered(Check check) {
        ofLeader = check;
        return own;
    }

    synchronized boolean isHashing() {
        return own == null;
    }

    /** What this member tells as the leader. Empty until it has all its hashes. */
    synchronized Map<String, Long> byKey() {
        return own == null ? Map.of() : own.stream().collect(Collectors.toMap(Hash::key, Hash::value));
    }
}
