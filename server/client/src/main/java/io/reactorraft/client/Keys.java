package io.reactorraft.client;

import io.reactorraft.Consistency;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.OnDelete;
import io.reactorraft.coordination.Transaction;
import io.reactorraft.coordination.TransactionResult;
import java.time.Duration;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The cluster's key-value store. A key has 1 to 1,024 bytes of UTF-8, and its segments between slashes must not be
 * empty, {@code .} or {@code ..}. A value is limited to 1 MiB. Thread-safe.
 *
 * <p>Each subscription to a write is applied at most once, even if the client retries it. Concurrent writes are applied
 * in any order. Requests fail as described in {@link RaftClient}. {@link RaftException.Rejected} means an invalid key,
 * a full store, or a token without the required permission. If the codec cannot decode a value, the error is an
 * {@link IllegalStateException} that names the key.
 */
public interface Keys<V> {
    /** The revision of a key that does not exist. */
    long ABSENT = 0;

    /** Emits the key's value, or completes empty if the key does not exist. The read is linearizable. */
    default Mono<KeyValue<V>> get(String key) {
        return get(key, Consistency.LINEARIZABLE);
    }

    /** As {@link #get(String)}, with the given consistency. */
    Mono<KeyValue<V>> get(String key, Consistency consistency);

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
     * Sets the value only if the key's last change has the given revision.
     *
     * @param revision the expected revision, or {@link #ABSENT} to require that the key does not exist
     */
    Mono<Written> putIf(String key, V value, long revision);

    /** Deletes the key and emits whether it existed. */
    Mono<Boolean> delete(String key);

    /** Deletes the key only if its last change has the given revision, which must be positive. */
    Mono<Written> deleteIf(String key, long revision);

    /**
     * Emits the key-value store's current revision (the number of its latest change), which covers every write acknowledged before the
     * subscription.
     */
    Mono<Long> revision();

    /**
     * Emits the keys that start with the prefix, in byte order, all as of the same revision. The client fetches pages
     * on demand. Fails with {@link RevisionUnavailableException} if the subscriber is so slow that the servers compact
     * that revision in the meantime.
     */
    Flux<KeyValue<V>> range(String prefix);

    /** Like {@link #range(String)}, but emits the keys as they were at the given revision. */
    Flux<KeyValue<V>> range(String prefix, long revision);

    /** Like {@link #watch(String, long)}, but starts when a server receives the request. */
    Flux<Change<V>> watch(String prefix);

    /**
     * Emits each change to a key that starts with the prefix, exactly once and in order. After an outage, the watch
     * resumes where it stopped. While it cannot stay up to date, the client logs a warning and
     * {@link ClientStatus#available} is false. Completes when the client is closed. Fails with
     * {@link RevisionUnavailableException} if the servers no longer have the next change.
     *
     * @param from the first revision to report, which must be positive
     */
    Flux<Change<V>> watch(String prefix, long from);

    /** Emits the changes under the prefix like {@link #commits(String, long)}, starting when a server receives the request. */
    Flux<Commit<V>> commits(String prefix);

    /**
     * Like {@link #watch(String, long)}, but emits the changes of a transaction together, even across an outage.
     *
     * @param from the result of {@link #revision} plus one, or a {@link Commit}'s revision plus one. Avoid a key's revision: it may be in
     *     the middle of a transaction, and the first commit would then contain only the rest of it
     */
    Flux<Commit<V>> commits(String prefix, long from);

    /** Starts a transaction, which changes several keys atomically if its conditions are met. */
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
     * Discards all earlier revisions, so that deleted or overwritten values no longer appear in responses or new
     * backups. Requires the admin role. Emits the oldest revision that can still be read. A watch or range that is
     * behind that revision fails.
     */
    Mono<Long> compact();
}
