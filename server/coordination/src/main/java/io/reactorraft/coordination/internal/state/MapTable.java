package io.reactorraft.coordination.internal.state;

import com.google.protobuf.ByteString;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.proto.Put;
import io.reactorraft.coordination.store.SortedTree;
import io.reactorraft.coordination.store.Versioned;
import java.util.function.LongSupplier;

/** The keys and values of all shared maps. On the apply thread. */
final class MapTable {

    private SortedTree entries = SortedTree.empty();
    private long changes;

    SortedTree entries() {
        return entries;
    }

    /** How many puts this process has applied. No part of the state. */
    long changes() {
        return changes;
    }

    /** 0: the key has no value. */
    long revisionOf(Put put) {
        Versioned current = entries.get(put.getKeyBytes().toByteArray());
        return current == null ? 0 : current.revision();
    }

    /** Takes one number, unless the put is rejected. */
    void apply(Put put, LongSupplier numbers) {
        byte[] key = put.getKeyBytes().toByteArray();
        if (put.hasValue()) {
            requireRoom(key, put.getValue());
        }
        long revision = numbers.getAsLong();
        entries = put.hasValue()
                ? entries.with(put.getKeyBytes(), new Versioned(put.getValue(), revision))
                : entries.without(key);
        changes++;
    }

    private void requireRoom(byte[] key, ByteString value) {
        if (value.size() > Limits.MAX_VALUE_BYTES) {
            throw new RaftException.Rejected(
                    "the value has " + value.size() + " bytes, and may have " + Limits.MAX_VALUE_BYTES);
        }
        if (entries.bytes() + entries.growth(key, value) > Limits.MAX_MAP_BYTES) {
            throw new RaftException.Rejected(
                    "the shared map is full: it has " + entries.bytes() + " of " + Limits.MAX_MAP_BYTES + " bytes");
        }
    }

    void set(ByteString key, Versioned value) {
        entries = entries.with(key, value);
    }

    void clear() {
        entries = SortedTree.empty();
    }
}
