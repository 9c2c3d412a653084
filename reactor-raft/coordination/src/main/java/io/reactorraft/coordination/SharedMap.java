package io.reactorraft.coordination;

import java.time.Duration;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A small replicated map that all instances share.
 *
 * <p>All methods except {@link #watch} fail like {@link io.reactorraft.RaftNode#propose}.
 * {@link io.reactorraft.RaftException.Rejected} means that a key, a value or the map is too large. If the codec cannot
 * decode a stored value, the error is an {@link IllegalStateException} that names the key. {@link #put} and
 * {@link #remove} do not decode the stored value.
 *
 * <p>Up to 100,000 writes from event loops may wait for their codec in a process, each for at most 10 s.
 */
public interface SharedMap<V> {

    /** Emits the key's entry, or completes empty if the key does not exist. The read is linearizable. */
    Mono<Entry<V>> get(String key);

    /** Sets the key's value and emits the revision of this change. */
    Mono<Long> put(String key, V value);

    /**
     * Sets the key's value and emits the revision of this change. The key is deleted after the time to live, which must
     * be between 1 s and 365 days. Elections and restarts do not extend that time. A later put replaces the time to
     * live, and a put without one makes the key permanent.
     */
    default Mono<Long> put(String key, V value, Duration timeToLive) {
        return transaction().put(key, value, timeToLive).commit().map(TransactionResult::revision);
    }

    /**
     * Atomically updates the key's value and emits the new entry. If another writer changes the key first, the function
     * is called again with the newer value. Within a process, updates of the same key run one at a time. The key keeps
     * its expiry time or session. The value is read with the codec's {@code decode}, and not {@code decodeResult}, so an
     * update fails rather than drop a property that a newer release has added.
     *
     * <p>An update needs one read and one write. If it fails with an error from the group, the updates of that key that
     * are queued behind it also fail, without being applied. A process may have 100,000 pending updates.
     *
     * @param change receives the current value, or null if there is none. If it returns null, the key is removed and
     *     the Mono is empty. If its result encodes to the same bytes as the stored value, nothing is written
     */
    Mono<Entry<V>> update(String key, Function<? super @Nullable V, ? extends @Nullable V> change);

    /** Removes the key unconditionally. Succeeds even if the key does not exist. */
    default Mono<Void> remove(String key) {
        return update(key, value -> null).then();
    }

    /**
     * Emits an immutable copy of the whole map, on subscription and after changes. A slow subscriber skips to the
     * latest copy. Fails only if the codec fails, and completes when the node terminates.
     *
     * <p>The first value is emitted when the node has caught up with a leader.
     */
    Flux<Map<String, Entry<V>>> watch();

    /** Starts a transaction, which changes several keys of this map atomically if its conditions are met. */
    Transaction<V> transaction();

    /**
     * Registers an ephemeral key, which exists while this subscription and this instance are alive. The key is deleted
     * when the instance's session ends, and is written again in each new session. Cancelling deletes the key. An
     * instance may register up to 1,000 keys.
     *
     * <p>Give each instance its own key. If another registration overwrites the key, this registration logs a warning,
     * and restores its value once the other registration's session has ended or its value was deleted. If the key is
     * deleted in any other way, this registration logs a warning and does not write the key again until the next
     * session.
     *
     * @return the revision of each put. The Flux survives outages, fails if a put is
     *     {@link io.reactorraft.RaftException.Rejected}, and completes when this instance stops or registers the same
     *     key again
     */
    Flux<Long> register(String key, V value);

    /** Like {@link #register(String, Object)}, but specifies what happens if another caller deletes the key. */
    Flux<Long> register(String key, V value, OnDelete onDelete);

    /**
     * Emits the current entries as {@link ChangeCause#SYNCED}, and then each change with its cause, in order. If the
     * subscriber falls 16 MiB behind or its member misses changes, the difference is emitted as {@code SYNCED}.
     * Applying all emitted changes therefore always reproduces the map. Terminates like {@link #watch}.
     *
     * <p>After missed changes, an expired entry may be reported as a removal with the cause {@code SYNCED}.
     */
    Flux<MapChange<V>> changes();
}
