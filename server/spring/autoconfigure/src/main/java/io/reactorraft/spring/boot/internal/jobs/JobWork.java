package io.reactorraft.spring.boot.internal.jobs;

import java.util.concurrent.CancellationException;
import java.util.function.UnaryOperator;
import org.reactivestreams.Publisher;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** What a run of a job does. */
sealed interface JobWork {
    /** The run is over when the task returns. */
    record Blocking(Runnable task) implements JobWork {}

    /** The run is one subscription. It is broken off if the publisher fails with a {@link CancellationException}. */
    record Reactive(Publisher<?> publisher) implements JobWork {}

    /** Whatever the application throws is an outcome. Kotlin's {@code withTimeout} throws a {@link CancellationException}, for instance. */
    static Throwable asFailure(Throwable thrown) {
        return thrown instanceof CancellationException ? new IllegalStateException(thrown) : thrown;
    }

    /** No error handler of a scheduler sees the errors of a publisher. */
    static Flux<?> logged(String job, Publisher<?> work) {
        return Flux.from(work).doOnError(failure -> log(job, failure)).onErrorMap(JobWork::asFailure);
    }

    static void log(String job, Throwable failure) {
        LoggerFactory.getLogger(JobWork.class).warn("The job '{}' has failed", job, failure);
    }

    /** Breaks the work off if {@code limit} completes it early. */
    static Mono<Void> within(UnaryOperator<Flux<Object>> limit, Publisher<?> work) {
        return limit.apply(Flux.from(work).thenMany(Flux.<Object>just(true)))
                .switchIfEmpty(Mono.error(CancellationException::new))
                .then();
    }
}
