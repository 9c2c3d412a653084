package io.reactorraft.coordination;

import java.time.Duration;
import reactor.core.publisher.Mono;

/**
 * A set of changes that are applied atomically, and only if all conditions are met. No read sees a partial result.
 *
 * <pre>{@code
 * map.transaction().ifHeld(grant).ifRevision("stock", 12).put("stock", "4").put("orders/7", order).commit()
 * }</pre>
 *
 * <p>Each method modifies and returns this transaction, so build it on one thread. A transaction is limited to 1,000
 * conditions, 1,000 changes (counting each key under a deleted prefix), and 1.25 MiB of keys and values. It may change
 * each key only once.
 */
public interface Transaction<V> {
    /** Requires that the lock or named leadership is still held with this fencing token, and that no operator has freed it. */
    Transaction<V> ifHeld(Grant grant);

    /** Requires that the key's last change has this revision. Revision 0 requires that the key does not exist. */
    Transaction<V> ifRevision(String key, long revision);

    /** Requires that the key does not exist. */
    Transaction<V> ifAbsent(String key);

    /** Requires that the key exists. */
    Transaction<V> ifPresent(String key);

    /** Sets the value, and makes the key permanent. */
    Transaction<V> put(String key, V value);

    /** Sets the value. The key is deleted after the time to live, which is 1 s to 365 days. */
    Transaction<V> put(String key, V value, Duration timeToLive);

    /**
     * Sets the value and keeps the key's expiry time or session. Adds {@link #ifPresent} after all other conditions.
     */
    Transaction<V> putKeepingLifetime(String key, V value);

    /** Deletes the key, if it exists. */
    Transaction<V> delete(String key);

    /**
     * Deletes all keys that start with the prefix, except those that this transaction puts afterwards. The prefixes of
     * a transaction must not overlap. The empty prefix is allowed only in a {@link SharedMap}.
     */
    Transaction<V> deletePrefix(String prefix);

    /**
     * Commits the conditions and changes added so far. Each subscription is applied at most once. A failed condition is
     * reported in the result, not as an error.
     *
     * <p>Fails in the same ways as a put. {@link io.reactorraft.RaftException.Rejected} names the limit that the
     * transaction exceeds, or the members whose release does not support transactions.
     */
    Mono<TransactionResult> commit();
}
