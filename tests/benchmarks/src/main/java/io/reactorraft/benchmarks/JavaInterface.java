package io.reactorraft.benchmarks;

import static io.reactorraft.benchmarks.Features.await;

import io.reactorraft.Codec;
import io.reactorraft.client.KeyValue;
import io.reactorraft.client.Keys;
import io.reactorraft.client.RaftClient;
import io.reactorraft.coordination.FencedLock;
import io.reactorraft.coordination.Transaction;
import java.util.Map;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The features through the Java client, which uses RSocket. */
record JavaInterface(Keys<String> keys, FencedLock lock) {
    private static final int MAX_TRANSACTION_PUTS = 1_000;

    JavaInterface(RaftClient client) {
        this(client.keys(Codec.utf8()), client.coordination().lock("java"));
    }

    void storeLists() {
        Flux.fromIterable(Features.LISTS.values())
                .flatMapIterable(Map::entrySet)
                .buffer(MAX_TRANSACTION_PUTS)
                .toIterable()
                .forEach(this::commit);
    }

    void measure(Features features) {
        features.putAndGet(Features.SMALL_BYTES, this::put, this::get);
        features.lists(prefix -> await(keys.range(prefix).collectMap(KeyValue::key, KeyValue::value)));
        features.transactions(puts -> commit(puts.entrySet()), this::get);
        features.locks(() -> await(lock.hold(grant -> Mono.just(grant.fence()))));
        features.watches(this::put, (key, from) -> keys.watch(key, from).map(put -> String.valueOf(put.value())));
        features.putAndGet(Features.LARGE_BYTES, this::put, this::get);
    }

    private long put(String key, String value) {
        return await(keys.put(key, value));
    }

    private String get(String key) {
        return await(keys.get(key)).value();
    }

    private void commit(Iterable<Map.Entry<String, String>> puts) {
        Transaction<String> transaction = keys.transaction();
        puts.forEach(put -> transaction.put(put.getKey(), put.getValue()));
        await(transaction.commit());
    }
}
