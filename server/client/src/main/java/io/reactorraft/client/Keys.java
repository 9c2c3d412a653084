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
 * The key-value store of the servers. A key has 1 to 1,024 bytes of UTF-8, and no segment between slashes is empty, {@code .} or {@code
 * ..}. A value has at most 1 MiB. Thread-safe.
 *
 * <p>Each subscription to a write is applied at most once, however often the client sends it. Writes that run at the same time have no
 * order. Errors: as {@link RaftClient} says; {@link RaftException.Rejected} for a wrong key, a full store, or a token without the right; an
 * {@link IllegalStateException} that names the key if the codec cannot decode a value.
 */
public interface Keys<V> {
    /** The revision of a key that has no value. */
    long ABSENT = 0;

    /** The value of the key; empty if it has none. Reflects everything that was acknowledged before. */
    default Mono<KeyValue<V>> get(String key) {
        return get(key, Consistency.LINEARIZABLE);
    }

    /** As {@link #get(String)}, with the given consistency. */
    Mono<KeyValue<V>> get(String key, Consistency consistency);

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
     * Sets the value only if the key's last change has this revision.
     *
     * @param revision {@link #ABSENT}: only if the key has no value
     */
    Mono<Written> putIf(String key, V value, long revision);

    /** Deletes the key, and answers whether it had a value. */
    Mono<Boolean> delete(String key);

    /** Deletes the key only if its last change has this revision, which is above 0. */
    Mono<Written> deleteIf(String key, long revision);

    /** The store's revision. It is at least that of every write that was acknowledged before. */
    Mono<Long> revision();

    /**
     * The keys that begin with the prefix, in the order of their bytes, all at one revision. The client fetches a page when the subscriber
     * needs it. Fails with {@link RevisionUnavailableException} if the subscriber is so slow that the servers forget that revision.
     */
    Flux<KeyValue<V>> range(String prefix);

    /** As {@link #range(String)}, as the keys were at this revision. */
    Flux<KeyValue<V>> range(String prefix, long revision);

    /** As {@link #watch(String, long)}, from the moment at which a server gets the request. */
    Flux<Change<V>> watch(String prefix);

    /**
     * Each change of a key that begins with the prefix, once and in order. The watch outlasts every outage, and goes on where it was. While it
     * cannot be current, the client logs a warning, and {@link ClientStatus#available} is false. It
     * completes when the client is closed. It fails with {@link RevisionUnavailableException} if the servers have forgotten the next change.
     *
     * @param from the first revision to report, above 0
     */
    Flux<Change<V>> watch(String prefix, long from);

    /** As {@link #commits(String, long)}, from the moment at which a server gets the request. */
    default Flux<Commit<V>> commits(String prefix) {
        return Flux.error(new UnsupportedOperationException(getClass().getName() + " has no transactions"));
    }

    /**
     * As {@link #watch(String, long)}, but the changes of one transaction come together, also if an outage falls between them.
     *
     * @param from one more than {@link #revision} or than the revision of a commit. The revision of a key may lie inside a transaction, and
     *     the first commit would then have only the rest of that transaction
     */
    default Flux<Commit<V>> commits(String prefix, long from) {
        return Flux.error(new UnsupportedOperationException(getClass().getName() + " has no transactions"));
    }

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
     * Has the servers forget all earlier revisions, so that no answer and no new backup has a value that was deleted or replaced. Needs the
     * role admin. Answers the oldest revision that can still be read. A watch or a range that is behind that revision fails.
     */
    default Mono<Long> compact() {
        return Mono.error(new UnsupportedOperationException(getClass().getName() + " cannot compact"));
    }
}
