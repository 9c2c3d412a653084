package io.reactorraft.coordination;

import java.time.Duration;
import reactor.core.publisher.Mono;

/**
 * Changes that are all made if all conditions hold, and otherwise not at all. No read sees some of them without the others.
 *
 * <pre>{@code
 * map.transaction().ifHeld(grant).ifRevision("stock", 12).put("stock", "4").put("orders/7", order).commit()
 * }</pre>
 *
 * <p>Each method adds to this transaction and returns it, so one thread builds it. It may have 1,000 conditions, 1,000 changes with the
 * keys under its prefixes, and 1.25 MiB of keys and values. It changes each key once.
 */
public interface Transaction<V> {
    /** Only if the lock or the leadership is still held with this grant, and no operator has freed it. */
    Transaction<V> ifHeld(Grant grant);

    /** Only if the key's last change has this revision. With 0, only if the key has no value. */
    Transaction<V> ifRevision(String key, long revision);

    /** Only if the key has no value. */
    Transaction<V> ifAbsent(String key);

    /** Only if the key has a value. */
    Transaction<V> ifPresent(String key);

    /** Sets the value, and makes the key permanent. */
    Transaction<V> put(String key, V value);

    /** Sets the value. The key is deleted after the time to live, which is 1 s to 365 days. */
    Transaction<V> put(String key, V value, Duration timeToLive);

    /** Sets the value, and keeps the deadline or the session of the key. It implies {@link #ifPresent}, behind all other conditions. */
    Transaction<V> putKeepingLifetime(String key, V value);

    /** Deletes the key. A key without a value is no error. */
    Transaction<V> delete(String key);

    /**
     * Deletes all keys that begin with the prefix, except those that this transaction puts afterwards. The prefixes of a transaction must
     * not overlap. Only a map takes the empty prefix.
     */
    Transaction<V> deletePrefix(String prefix);

    /**
     * Sends what was added so far. Each subscription is applied at most once. A condition that fails is a result, and no error.
     *
     * <p>Errors: as for a put. {@link io.reactorraft.RaftException.Rejected} names the limit that the transaction exceeds, or the members
     * whose release has no transactions.
     */
    Mono<TransactionResult> commit();
}
