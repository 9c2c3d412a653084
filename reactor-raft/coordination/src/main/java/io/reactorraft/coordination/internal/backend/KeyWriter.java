package io.reactorraft.coordination.internal.backend;

import io.reactorraft.coordination.internal.store.proto.KeyTransaction;
import io.reactorraft.coordination.internal.store.proto.Result;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Commits transactions to the shared maps, or to the store of the servers, and tells what becomes of a written key. Thread-safe. */
public interface KeyWriter {
    /** Applied at most once. The outcome is DONE, CONDITION_FAILED or NO_SESSION, and every other refusal is an error. */
    Mono<Result> commit(KeyTransaction transaction);

    /**
     * The states of a key after its put with this revision. The stream outlasts outages, and gives the present state if changes were
     * missed. The subscriber must ask for everything, and must not block.
     */
    Flux<KeyState> statesAfter(String key, long revision);
}
