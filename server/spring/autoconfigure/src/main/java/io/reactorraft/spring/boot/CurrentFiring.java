package io.reactorraft.spring.boot;

import io.reactorraft.coordination.Firing;
import io.reactorraft.spring.boot.internal.jobs.ClaimedRun;
import java.util.Optional;
import reactor.core.publisher.Mono;

/**
 * Tells a scheduled {@link io.reactorraft.spring.LeaderOnly} method its scheduled time and its fencing token. There is no firing in a
 * direct call, and in a job that the group does not remember.
 */
public final class CurrentFiring {
    private CurrentFiring() {}

    /** On the thread that calls the method, until the method returns or suspends. */
    public static Optional<Firing> get() {
        return ClaimedRun.currentFiring();
    }

    /** From Reactor's {@code Context}: anywhere in the publisher that the method returns, and in a suspending function. */
    public static Mono<Firing> mono() {
        return Mono.deferContextual(context -> Mono.justOrEmpty(context.<Firing>getOrEmpty(Firing.class)));
    }
}
