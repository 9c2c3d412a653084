package io.reactorraft.torture;

import io.reactorraft.torture.StoreClient.Answer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** A way to the store. Each call is answered, did certainly nothing, or may have done something. Thread-safe. */
interface Store {

    /** A linearizable read; its client waits no longer than that. */
    Answer read(String url, String key, Duration patience) throws InterruptedException;

    /**
     * A write.
     *
     * @param condition null: none; else the revision that the key must have, 0: that it must be absent
     * @param idempotencyKey null: none
     */
    Answer write(String url, String key, String value, @Nullable Long condition, @Nullable String idempotencyKey)
            throws InterruptedException;

    /** Whether a write is tried again without the caller, and so takes no idempotency key. */
    default boolean retriesByItself() {
        return false;
    }
}
