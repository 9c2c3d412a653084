package io.reactorraft.spring.boot;

import io.reactorraft.coordination.Firing;
import io.reactorraft.spring.boot.internal.runs.ThreadFiring;
import java.util.Optional;
import java.util.function.Supplier;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Gives a scheduled {@link io.reactorraft.spring.LeaderOnly} method access to its scheduled time and fencing token. The
 * result is empty if the method is called directly, or if the group does not record the job's runs.
 */
public final class CurrentFiring {
    private CurrentFiring() {}

    /** Returns the current thread's firing, which is available until the scheduled method returns or suspends. */
    public static Optional<Firing> get() {
        return ThreadFiring.get();
    }

    /**
     * Emits the firing from Reactor's {@code Context}, within the publisher that the scheduled method returns, or in a
     * suspending function.
     */
    public static Mono<Firing> mono() {
        return Mono.deferContextual(context -> Mono.justOrEmpty(context.<Firing>getOrEmpty(Firing.class)));
    }

    /** Runs a job on this thread with the given firing, for tests. The group does not record the run. */
    public static void runWith(Firing firing, Runnable job) {
        ThreadFiring.of(firing).run(job);
    }

    /** Like {@link #runWith}, for a job that returns a publisher. The job is called for each subscription. */
    public static <T> Flux<T> subscribeWith(Firing firing, Supplier<? extends Publisher<T>> job) {
        return ThreadFiring.within(firing, Flux.defer(job));
    }
}
