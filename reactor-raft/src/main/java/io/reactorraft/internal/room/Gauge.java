package io.reactorraft.internal.room;

import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/**
 * The latest result of a measurement that takes time. One measurement runs at a time, so a disk that hangs takes one thread.
 *
 * <p><b>Threads.</b> Any.
 */
public final class Gauge<T> {
    private static final Logger LOG = LoggerFactory.getLogger(Gauge.class);

    private volatile @Nullable T latest;
    private @Nullable Mono<Void> running;
    private @Nullable Long begunNanos;

    /** Null if nothing is known. */
    public @Nullable T latest() {
        return latest;
    }

    /** Begins a measurement, unless the last one is younger than this. */
    public void poll(Duration maxAge, long nowNanos, Supplier<Mono<T>> measure) {
        if (isDue(maxAge, nowNanos)) {
            renew(nowNanos, measure).subscribe();
        }
    }

    private synchronized boolean isDue(Duration maxAge, long nowNanos) {
        return running == null && (begunNanos == null || nowNanos - begunNanos >= maxAge.toNanos());
    }

    /** Completes once a measurement has ended. After a failure, the last result stays. */
    public Mono<Void> renew(long nowNanos, Supplier<Mono<T>> measure) {
        return Mono.defer(() -> runOrJoin(nowNanos, measure));
    }

    private synchronized Mono<Void> runOrJoin(long nowNanos, Supplier<Mono<T>> measure) {
        if (running == null) {
            begunNanos = nowNanos;
            running = Mono.defer(measure)
                    .doOnNext(value -> latest = value)
                    .doOnError(failure -> LOG.debug("a disk or a store could not be measured", failure))
                    .onErrorComplete()
                    .then()
                    .doOnTerminate(this::ended)
                    .cache();
        }
        return running;
    }

    private synchronized void ended() {
        running = null;
    }
}
