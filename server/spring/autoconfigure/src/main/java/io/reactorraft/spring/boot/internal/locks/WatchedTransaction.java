package io.reactorraft.spring.boot.internal.locks;

import io.reactorraft.coordination.Grant;
import io.reactorraft.coordination.Transaction;
import io.reactorraft.coordination.TransactionResult;
import java.time.Duration;
import reactor.core.publisher.Mono;

/** A transaction of a {@link WatchedMap}. */
record WatchedTransaction<V>(Transaction<V> transaction, CoordinationCalls calls) implements Transaction<V> {
    @Override
    public Transaction<V> ifHeld(Grant grant) {
        transaction.ifHeld(grant);
        return this;
    }

    @Override
    public Transaction<V> ifRevision(String key, long revision) {
        transaction.ifRevision(key, revision);
        return this;
    }

    @Override
    public Transaction<V> ifAbsent(String key) {
        transaction.ifAbsent(key);
        return this;
    }

    @Override
    public Transaction<V> ifPresent(String key) {
        transaction.ifPresent(key);
        return this;
    }

    @Override
    public Transaction<V> put(String key, V value) {
        transaction.put(key, value);
        return this;
    }

    @Override
    public Transaction<V> put(String key, V value, Duration timeToLive) {
        transaction.put(key, value, timeToLive);
        return this;
    }

    @Override
    public Transaction<V> putKeepingLifetime(String key, V value) {
        transaction.putKeepingLifetime(key, value);
        return this;
    }

    @Override
    public Transaction<V> delete(String key) {
        transaction.delete(key);
        return this;
    }

    @Override
    public Transaction<V> deletePrefix(String prefix) {
        transaction.deletePrefix(prefix);
        return this;
    }

    @Override
    public Mono<TransactionResult> commit() {
        return calls.request(transaction.commit());
    }
}
