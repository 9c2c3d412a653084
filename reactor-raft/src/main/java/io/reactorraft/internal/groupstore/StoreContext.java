package io.reactorraft.internal.groupstore;

import io.reactorraft.RaftConfig;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.internal.threads.NodeThreads;
import io.reactorraft.internal.threads.SerialQueue;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.RaftMetrics;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import reactor.core.publisher.Mono;

/**
 * The settings, state machines, threads and metrics of an instance that this package needs, so that its classes need
 * not know the instance itself. All clocks, pauses and timeouts of the package come from here, which lets tests run in
 * virtual time.
 *
 * @param control the instance's control queue, which runs one task at a time and makes all decisions of this package
 */
public record StoreContext(
        String groupId,
        RaftConfig config,
        Machines<?, ?> machines,
        NodeThreads threads,
        SerialQueue control,
        RaftMetrics metrics) {

    long nanoTime() {
        return threads.nanoTime().getAsLong();
    }

    long millis() {
        return threads.wallClock().millis();
    }

    Duration since(long nanos) {
        return Duration.ofNanos(nanoTime() - nanos);
    }

    /** Emits on the control queue after this time. */
    Mono<Long> pause(Duration time) {
        return Mono.delay(time, threads.timers()).publishOn(control);
    }

    /** Passes the work's result to the control queue, or fails with a {@link TimeoutException} after the limit. */
    <T> Mono<T> within(Duration limit, Mono<T> work) {
        return work.timeout(
                        limit,
                        Mono.error(() -> new TimeoutException("no answer within " + limit.toSeconds() + " s")),
                        threads.timers())
                .publishOn(control);
    }

    void record(Metric metric, long value) {
        metrics.record(metric, groupId, null, value);
    }

    static String reason(Throwable error) {
        return Objects.requireNonNullElse(error.getMessage(), error.toString());
    }
}
