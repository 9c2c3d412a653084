package io.reactorraft.spring.boot.internal.jobs;

import java.util.concurrent.CancellationException;
import java.util.function.UnaryOperator;
import org.reactivestreams.Publisher;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The application's code for a job: either a blocking task or a publisher. {@link ThreadTurn} runs both kinds.
 *
 * <p>The coordination takes a {@link CancellationException} to mean that a run was broken off, and any other error to
 * mean that the run has failed. The job's option {@code repeats} says how often a broken-off run is begun again, and
 * {@code retries} says how often a failed run is tried again after a delay. Both are 0 by default. The static methods
 * keep the two outcomes apart, so that the right option applies.
 */
sealed interface JobWork {
    /** Work whose run is over when the task returns. */
    record Blocking(Runnable task) implements JobWork {}

    /** Work whose run is one subscription. A {@link CancellationException} of the publisher breaks the run off. */
    record Reactive(Publisher<?> publisher) implements JobWork {}

    /**
     * Wraps a {@link CancellationException} that the application itself has thrown, so that the run counts as failed
     * and not as broken off. Kotlin's {@code withTimeout} throws such an exception, for instance.
     */
    static Throwable asFailure(Throwable thrown) {
        return thrown instanceof CancellationException ? new IllegalStateException(thrown) : thrown;
    }

    /** Logs the errors of a publisher, which no scheduler's error handler sees, and makes them count as failures. */
    static Flux<?> logged(String job, Publisher<?> work) {
        return Flux.from(work).doOnError(failure -> log(job, failure)).onErrorMap(JobWork::asFailure);
    }

    static void log(String job, Throwable failure) {
        LoggerFactory.getLogger(JobWork.class).warn("The job '{}' has failed", job, failure);
    }

    /**
     * Applies an operator that may complete the work early, and turns such an early end into a
     * {@link CancellationException}. Otherwise half-done work would count as a success.
     */
    static Mono<Void> within(UnaryOperator<Flux<Object>> limit, Publisher<?> work) {
        return limit.apply(Flux.from(work).thenMany(Flux.<Object>just(true)))
                .switchIfEmpty(Mono.error(CancellationException::new))
                .then();
    }
}
