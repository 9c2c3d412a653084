package io.reactorraft.internal.groupstore;

import java.time.Duration;
import java.time.Instant;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * What this instance knows of the store's clock. It reads that clock now and then, and counts on from there, so that no write waits for a
 * second call.
 *
 * <p><b>Threads.</b> The control queue.
 */
final class StoreClock {

    /** Between two readings. */
    static final Duration PAUSE = Duration.ofSeconds(10);

    private final StoreContext context;
    private final StoreCalls calls;
    private @Nullable Reading reading;
    private @Nullable Long answeredNanos;
    private boolean isAsking;

    /** The store had this time at some moment after the request. */
    private record Reading(long storeMillis, long requestNanos, long requestMillis) {}

    StoreClock(StoreCalls calls) {
        this.context = calls.context();
        this.calls = calls;
    }

    /** Reads the store's time. Empty if the store has no clock, or if the call fails. */
    Mono<Long> read() {
        return Mono.defer(() -> {
            long requestNanos = context.nanoTime();
            long requestMillis = context.millis();
            return calls.time()
                    .map(Instant::toEpochMilli)
                    .doOnNext(millis -> reading = new Reading(millis, requestNanos, requestMillis))
                    .doOnSuccess(millis -> answeredNanos = context.nanoTime())
                    .onErrorComplete();
        });
    }

    /** Begins a reading if one is due, and does not wait for it. */
    void readIfDue() {
        if (!isAsking && (answeredNanos == null || context.since(answeredNanos).compareTo(PAUSE) >= 0)) {
            isAsking = true;
            read().doOnTerminate(() -> isAsking = false).subscribe();
        }
    }

    /** After a failed call, another server with another clock may answer. */
    void forget() {
        reading = null;
        answeredNanos = null;
    }

    /** A time that the store's clock has not passed yet. So a record with this time never looks older than it is. */
    OptionalLong upperBound() {
        Reading known = reading;
        if (known == null) {
            return OptionalLong.empty();
        }
        // The monotonic clock stands still while a machine sleeps, and it may be as slow as the lease allows for.
        long passed =
                Math.max(context.since(known.requestNanos()).toMillis(), context.millis() - known.requestMillis());
        return OptionalLong.of(
                known.storeMillis() + passed * LeaseTimes.LEASE.toMillis() / LeaseTimes.SERVING.toMillis());
    }
}
