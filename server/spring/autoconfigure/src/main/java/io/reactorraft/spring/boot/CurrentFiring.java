package io.reactorraft.spring.boot;

import io.reactorraft.coordination.Firing;
import io.reactorraft.spring.boot.internal.runs.ThreadFiring;
import java.util.Optional;
import java.util.function.Supplier;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Tells a scheduled {@link io.reactorraft.spring.LeaderOnly} method its scheduled time and its fencing token. There is no firing in a
 * direct call, and in a job that the group does not remember.
 */
public final class CurrentFiring {
    private CurrentFiring() {}

    /** On the thread that calls the method, until the method returns or suspends. */
    public static Optional<Firing> get() {
        return ThreadFiring.get();
    }

    /** From Reactor's {@code Context}: anywhere in the publisher that the method returns, and in a suspending function. */
    public static Mono<Firing> mono() {
        return Mono.deferContextual(context -> Mono.justOrEmpty(context.<Firing>getOrEmpty(Firing.class)));
    }

    /** For tests: calls a job on this thread, as if for this firing. The group records nothing. */
    public static void runWith(Firing firing, Runnable job) {
        Runnable leave = ThreadFiring.enter(firing);
        try {
            job.run();
        } finally {
            leave.run();
        }
    }

    /** The same for a job that returns a publisher. The job is called at each subscription. */
    public static <T> Flux<T> subscribeWith(Firing firing, Supplier<? extends Publisher<T>> job) {
        return ThreadFiring.within(firing, Flux.defer(job));
    }
}
