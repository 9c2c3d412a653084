package io.reactorraft.coordination;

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
     * Changes the value of the key, and answers the new entry. If somebody else was faster, the function is called once more, with the newer
     * value. The updates of one key run one at a time in each process.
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
}
