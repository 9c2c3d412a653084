package io.reactorraft.coordination.store;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;

/**
 * When a key ends by itself: with a session, or else at a deadline.
 *
 * @param session 0: the key has a deadline
 * @param deadlineMillis by the time of the log
 * @param ttlMillis the time to live, which bounds the deadline when the time of the log is set back
 */
public record Lifetime(long session, long deadlineMillis, long ttlMillis) {
    static Lifetime ofSession(long session) {
        return new Lifetime(session, 0, 0);
    }

    static Lifetime from(long nowMillis, long ttlMillis) {
        return new Lifetime(0, nowMillis + ttlMillis, ttlMillis);
    }

    public boolean hasDeadline() {
        return session == 0;
    }

    ByteString encode() {
        return ByteString.copyFrom(ByteBuffer.allocate(3 * Long.BYTES)
                .putLong(session)
                .putLong(deadlineMillis)
                .putLong(ttlMillis)
                .flip());
    }

    static Lifetime decode(ByteString encoded) {
        ByteBuffer numbers = encoded.asReadOnlyByteBuffer();
        return new Lifetime(numbers.getLong(), numbers.getLong(), numbers.getLong());
    }
}
