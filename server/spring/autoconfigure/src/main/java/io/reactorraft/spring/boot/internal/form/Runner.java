package io.reactorraft.spring.boot.internal.form;

import reactor.core.publisher.Mono;

/** Runs what connects this instance to its group: a node, or a client of servers. The shutdown ends the runner last. */
public interface Runner {
    /** Whether the context has stopped all beans with a life cycle. */
    boolean isPastItsPhase();

    boolean hasEnded();

    /** Never blocks. */
    HealthReport health();

    /** Ends the node or the client. Never fails. */
    Mono<Void> end();
}
