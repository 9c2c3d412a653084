package io.reactorraft.coordination.backend;

import io.reactorraft.coordination.store.proto.KeyTransaction;
import io.reactorraft.coordination.store.proto.Result;
import reactor.core.publisher.Mono;

/** Commits transactions to the shared maps, or to the store of the servers. Thread-safe. */
public interface KeyWriter {
    /** Applied at most once. The outcome is DONE, CONDITION_FAILED or NO_SESSION, and every other refusal is an error. */
    Mono<Result> commit(KeyTransaction transaction);
}
