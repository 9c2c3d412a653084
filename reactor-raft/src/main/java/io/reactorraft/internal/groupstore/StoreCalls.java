package io.reactorraft.internal.groupstore;

import com.google.protobuf.ByteString;
import io.reactorraft.spi.GroupStore;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.internal.NonBlockingStore;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;

/**
 * Makes all calls to the {@link GroupStore} for one group. The store may be the application's own code, so this class
 * shields the engine from it. Each call has a timeout, stays off the timer threads, and signals on the control queue.
 * The timeout begins when the call gets its turn in the {@link CallQueue}.
 * This class also records the metrics of calls, and wraps each new record in its {@link RecordEnvelope}.
 *
 * @param group the group's name in the store, which consists of the cluster id and the group id
 */
record StoreCalls(StoreContext context, GroupStore store, String group, CallQueue queue) {

    StoreCalls(StoreContext context, GroupStore store, String group) {
        this(context, store, group, new CallQueue(context.control()));
    }

    Mono<GroupStore.Versioned> read(String name) {
        return call(() -> store.read(group, name));
    }

    Mono<Boolean> replace(String name, long expected, long version, ByteBuffer sealed) {
        return call(() -> store.replace(group, name, expected, new GroupStore.Versioned(version, sealed))
                .single());
    }

    /** Creates a record that never changes. Nobody else uses its name, so an existing record comes from an earlier attempt. */
    Mono<Void> create(String name, ByteString body) {
        return replace(name, GroupStore.ABSENT, 1, RecordEnvelope.seal(name, body))
                .then();
    }

    Mono<Boolean> createIf(String name, ByteString body, Map<String, Long> expected) {
        return call(() -> store.createIf(
                        group, name, new GroupStore.Versioned(1, RecordEnvelope.seal(name, body)), expected)
                .single());
    }

    Mono<Map<String, GroupStore.Versioned>> readAll(List<String> names) {
        return call(() -> store.readAll(group, names).single());
    }

    Mono<Void> removeAll(List<String> names) {
        return call(() -> store.removeAll(group, names));
    }

    Mono<String> whyNotDurable() {
        return queue.inTurn(limited(store::whyNotDurable));
    }

    Mono<List<String>> names() {
        return call(() -> store.names(group).collectSortedList());
    }

    Mono<List<String>> groupsWith(String name) {
        return call(() -> store.groupsWith(name).collectSortedList());
    }

    Mono<String> host() {
        return call(store::host);
    }

    /**
     * Reads the store's clock. The duration is not recorded, because a store without a clock answers without a call.
     */
    Mono<Instant> time() {
        return queue.inTurn(limited(store::time));
    }

    private <T> Mono<T> call(Supplier<Mono<T>> request) {
        return queue.inTurn(Mono.defer(() -> {
            long began = context.nanoTime();
            return limited(request)
                    .doOnSuccess(done -> context.record(Metric.STORE_CALL_DURATION, context.nanoTime() - began));
        }));
    }

    private <T> Mono<T> limited(Supplier<Mono<T>> request) {
        // The caller's Reactor context is dropped. It may hold a transaction or a tenant, which the store must not use.
        Mono<T> call = Mono.defer(request).contextWrite(callers -> Context.empty());
        Mono<T> answer = store instanceof NonBlockingStore
                ? call
                : call.subscribeOn(RaftSchedulers.offTimers()).cancelOn(RaftSchedulers.offTimers());
        return context.within(GroupStore.PATIENCE, answer)
                .doOnError(error -> context.record(Metric.STORE_CALL_FAILURES, 1));
    }
}
