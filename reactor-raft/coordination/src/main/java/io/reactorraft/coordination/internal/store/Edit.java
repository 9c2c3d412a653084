package io.reactorraft.coordination.internal.store;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * A change that is about to be made.
 *
 * @param value null: deletes the key, which has a value
 * @param lifetime null: the key does not end by itself
 */
record Edit(
        ByteString key,
        @Nullable ByteString value,
        @Nullable Lifetime lifetime) {
    static Edit delete(ByteString key) {
        return new Edit(key, null, null);
    }
}
