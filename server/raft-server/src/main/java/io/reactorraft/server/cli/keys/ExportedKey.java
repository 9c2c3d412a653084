package io.reactorraft.server.cli.keys;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.store.Commands;
import io.reactorraft.coordination.internal.store.Key;
import io.reactorraft.coordination.internal.store.Transactions;
import io.reactorraft.server.api.Json;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * A key that the store can hold, with its value and its lifetime.
 *
 * @param expiresAt null if the key has no deadline
 * @param ofSession whether the key ends with a session
 */
record ExportedKey(Key key, ByteString value, @Nullable Instant expiresAt, boolean ofSession) {

    ExportedKey {
        if (value.size() > Commands.MAX_VALUE_BYTES) {
            throw new IllegalArgumentException(
                    "a value has at most " + Commands.MAX_VALUE_BYTES + " bytes, this one " + value.size());
        }
    }

    boolean hasExpired(Instant now) {
        return expiresAt != null && !expiresAt.isAfter(now);
    }

    /** The change of a transaction. The time that is left is rounded up, so that the key does not expire early. */
    ObjectNode put(Instant now) {
        ObjectNode put = EntryFields.withValue(Json.object().put("put", key.toString()), value);
        if (expiresAt != null) {
            long seconds = Duration.between(now, expiresAt).minusNanos(1).toSeconds() + 1;
            put.put("ttl", Math.min(seconds, Transactions.MAX_TTL.toSeconds()) + "s");
        }
        return put;
    }

    /** What the put counts against the limit of a transaction. */
    int bytes() {
        return key.bytes().size() + value.size();
    }
}
