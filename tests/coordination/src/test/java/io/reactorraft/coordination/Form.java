package io.reactorraft.coordination;

import java.time.Duration;
import reactor.core.publisher.Mono;

/** One way to have a {@link Coordination}, with three instances of one application. Its threads are daemons, and end with the tests. */
interface Form {
    Duration PATIENCE = Duration.ofSeconds(30);

    /** The instance {@code n1}. */
    Coordination one();

    /** The instance {@code n2}. */
    Coordination two();

    /** The instance {@code n3}, for the one test that stops an instance. */
    Coordination three();

    Mono<Void> stopThree();
}
