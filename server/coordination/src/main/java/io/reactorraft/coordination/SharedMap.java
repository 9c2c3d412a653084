package io.reactorraft.coordination;

import java.time.Duration;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A small map that all instances share.
 *
 * <p>Errors of all methods but {@link #watch}: as {@link io.reactorraft.RaftNode#propose}. {@link io.reactorraft.RaftException.Rejected}
 * says that a key, a value or the map is too large. If the codec cannot decode a stored value, the error is an {@link
 * IllegalStateException} that names the key; {@link #put} and {@link #remove} decode nothing.
 */
public interface SharedMap<V> {

    /** The value of the key; empty if it has none. Reflects everything that was acknowledged before. */
    Mono<Entry<V>> get(String key);

    /** Sets the value of the key, and answers the revision of this change. */
    Mono<Long> put(String key, V value);

    /**
     * Sets the value, and answers the revision of this change. The key is deleted after the time to live, which is 1 s to 365 days. No
     * election and no restart extends that time. A later put replaces the lifetime, and a plain put makes the key permanent.
     */
    default Mono<Long> put(String key, V value, Duration timeToLive) {
        return transaction().put(key, value, timeToLive).commit().map(TransactionResult::revision);
    }

    /**
     * Changes the value of the key, and answers the new entry. If somebody else was faster, the function is called once more, with the newer
     * value. The updates of one key run one at a time in each process. The key keeps its lifetime.
     *
     * @param change gets the value, or null if there is none. If it answers null, the key is removed, and the Mono is
     *     empty. If the answer is encoded as the stored value is, nothing is written
     */
    Mono<Entry<V>> update(String key, Function<? super @Nullable V, ? extends @Nullable V> change);

    /** Removes the key, whatever its value is. A key without a value is no error. */
    default Mono<Void> remove(String key) {
        return update(key, value -> null).then();
    }

    /**
     * The whole map, which never changes: now, then after changes. A slow subscriber skips to the latest. Never fails, unless the codec
     * does; completes when the node ends.
     */
    Flux<Map<String, Entry<V>>> watch();

    /** Begins a transaction. */
    default Transaction<V> transaction() {
        throw new UnsupportedOperationException(getClass().getName() + " has no transactions");
    }

    /**
     * Keeps the key for as long as this subscription and this instance live. The key ends with the instance's session, and is put again in
     * each new session. A cancel deletes the key. An instance may register 1,000 keys.
     *
     * <p>Give each instance a key of its own. If another registration takes the key, this one logs a warning, and puts its value back
     * once the other's value has ended or was deleted. After any other delete it logs a warning, and leaves the key alone until its next
     * session.
     *
     * @return the revision of each put. It outlasts outages, fails if a put is {@link io.reactorraft.RaftException.Rejected}, and completes
     *     when this instance stops or registers the same key again
     */
    default Flux<Long> register(String key, V value) {
        return Flux.error(new UnsupportedOperationException(getClass().getName() + " cannot register keys"));
    }

    /** As {@link #register(String, Object)}, with a choice of what follows when somebody deletes the key. */
    default Flux<Long> register(String key, V value, OnDelete onDelete) {
        return onDelete == OnDelete.LEAVE
                ? register(key, value)
                : Flux.error(new UnsupportedOperationException(getClass().getName() + " cannot put deleted keys back"));
    }

    /**
     * The present entries as {@link ChangeCause#SYNCED}, and then each change with its cause, in order. A subscriber that falls 16 MiB
     * behind, or whose member has missed changes, gets the difference as {@code SYNCED}. So the changes always add up to the map. Ends as
     * {@link #watch} does.
     */
    default Flux<MapChange<V>> changes() {
        return Flux.error(new UnsupportedOperationException(getClass().getName() + " does not report changes"));
    }
}
