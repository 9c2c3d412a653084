package io.reactorraft.benchmarks.load;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * Makes a fixed number of writes that prepare a measurement. A failed write is retried, because an election fails the
 * writes in flight, and the state would then be smaller than the result says. Each write must be safe to repeat.
 *
 * @param inFlight includes the writes that wait for a retry
 */
record BulkLoad(int inFlight, Duration retryDelay) {
    static final int MAX_RETRIES = 60;

    /** Returns the number of {@code errors} and the {@code firstError} once every write has been acknowledged. */
    ResultLine run(long writes, LongFunction<CompletionStage<?>> write) throws InterruptedException {
        AtomicLong errors = new AtomicLong();
        AtomicReference<String> firstError = new AtomicReference<>(LoadDriver.NO_ERROR);
        AtomicReference<@Nullable Throwable> fatal = new AtomicReference<>();
        Retry retry = Retry.fixedDelay(MAX_RETRIES, retryDelay).onRetryExhaustedThrow((spec, last) -> last.failure());
        Semaphore permits = new Semaphore(inFlight);
        for (long next = 0; next < writes && fatal.get() == null; next++) {
            long number = next;
            permits.acquire();
            Mono.fromCompletionStage(() -> write.apply(number))
                    .doOnError(error -> {
                        errors.incrementAndGet();
                        firstError.compareAndSet(LoadDriver.NO_ERROR, error.toString());
                    })
                    .retryWhen(retry)
                    .doFinally(signal -> permits.release())
                    .subscribe(null, fatal::set);
        }
        permits.acquire(inFlight);
        Throwable failure = fatal.get();
        if (failure != null) {
            throw new BenchmarkException("a write still failed after " + MAX_RETRIES + " retries", failure);
        }
        return ResultLine.empty().with("errors", errors.get()).with("firstError", String.valueOf(firstError.get()));
    }
}
