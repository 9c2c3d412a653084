package io.reactorraft.coordination.internal.map;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.backend.KeyState;
import io.reactorraft.coordination.internal.backend.KeyWriter;
import io.reactorraft.coordination.internal.backend.MapStore;
import io.reactorraft.coordination.internal.rules.MapLimits;
import io.reactorraft.coordination.internal.store.Transactions;
import io.reactorraft.coordination.internal.store.proto.KeyTransaction;
import io.reactorraft.coordination.internal.store.proto.Result;
import io.reactorraft.coordination.internal.store.proto.Step;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Commits transactions on the keys of one map, within the limits of maps. Two writers of the same map are equal. */
record MapWriter(MapStore store, String prefix) implements KeyWriter {
    @Override
    public Mono<Result> commit(KeyTransaction transaction) {
        for (Step step : transaction.getStepsList()) {
            MapLimits.requireValue(step.getValue());
        }
        KeyTransaction qualified = Transactions.renamed(transaction, this::qualify, this::qualify);
        String excess = Transactions.excess(qualified);
        return excess == null ? store.commit(qualified) : Mono.error(new RaftException.Rejected(excess));
    }

    @Override
    public Flux<KeyState> statesAfter(String key, long revision) {
        return store.statesAfter(prefix + key, revision);
    }

    private String qualify(String key) {
        return MapLimits.requireKey(prefix + key);
    }
}
