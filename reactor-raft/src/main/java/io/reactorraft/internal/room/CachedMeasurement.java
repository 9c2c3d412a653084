package io.reactorraft.internal.room;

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
public final class CachedMeasurement<T> {
    private static final Logger LOG = LoggerFactory.getLogger(CachedMeasurement.class);

    private volatile @Nullable T latest;
    private @Nullable Mono<Void> running;
    private volatile @Nullable Long asOfNanos;

    /** Null if nothing is known. */
    public @Nullable T latest() {
        return latest;
    }

    /** Whether a measurement that began at this time or later has ended. If not, one is begun. */
    public boolean isAsOf(long nanos, long nowNanos, Supplier<Mono<T>> measure) {
        if (!isAsOf(nanos) && isIdle()) {
            renew(nowNanos, measure).subscribe();
        }
        return isAsOf(nanos);
    }

    private boolean isAsOf(long nanos) {
        Long known = asOfNanos;
        return known != null && known - nanos >= 0;
    }

    private synchronized boolean isIdle() {
        return running == null;
    }

    /** Completes once a measurement has ended. After a failure, the last result stays. */
    public Mono<Void> renew(long nowNanos, Supplier<Mono<T>> measure) {
        return Mono.defer(() -> runOrJoin(nowNanos, measure));
    }

    private synchronized Mono<Void> runOrJoin(long nowNanos, Supplier<Mono<T>> measure) {
        if (running == null) {
            running = Mono.defer(measure)
                    .doOnNext(value -> latest = value)
                    .doOnError(failure -> LOG.debug("a disk or a store could not be measured", failure))
                    .onErrorComplete()
                    .then()
                    .doOnTerminate(() -> ended(nowNanos))
                    .cache();
        }
        return running;
    }

    private synchronized void ended(long begunNanos) {
        asOfNanos = begunNanos;
        running = null;
    }
}
