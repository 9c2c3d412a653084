package io.reactorraft.coordination.internal.store;

import io.reactorraft.coordination.internal.store.proto.StoredLifetime;
import java.nio.ByteBuffer;

/**
 * The lifetime of a key that ends by itself, either with a session or at a deadline.
 *
 * @param session 0: the key has a deadline
 * @param deadlineMillis by the time of the log
 * @param ttlMillis the time to live, which bounds the deadline when the time of the log is set back
 */
public record Lifetime(long session, long deadlineMillis, long ttlMillis) {
    static final int BYTES = 3 * Long.BYTES;

    static Lifetime ofSession(long session) {
        return new Lifetime(session, 0, 0);
    }

    static Lifetime from(long nowMillis, long ttlMillis) {
        return new Lifetime(0, nowMillis + ttlMillis, ttlMillis);
    }

    public boolean hasDeadline() {
        return session == 0;
    }

    void writeTo(ByteBuffer packed) {
        packed.putLong(session).putLong(deadlineMillis).putLong(ttlMillis);
    }

    static Lifetime readFrom(ByteBuffer packed) {
        return new Lifetime(packed.getLong(), packed.getLong(), packed.getLong());
    }

    public StoredLifetime.Builder stored() {
        return StoredLifetime.newBuilder()
                .setSession(session)
                .setDeadlineMillis(deadlineMillis)
                .setTtlMillis(ttlMillis);
    }

    public static Lifetime of(StoredLifetime stored) {
        return new Lifetime(stored.getSession(), stored.getDeadlineMillis(), stored.getTtlMillis());
    }
}
