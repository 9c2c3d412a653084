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
 * What the work with a store needs of its instance.
 *
 * @param control runs every decision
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

    /** Signals on the control queue, with a {@link TimeoutException} if the work takes longer. */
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
