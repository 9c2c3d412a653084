package io.reactorraft.internal.groupstore;

import java.time.Duration;
import java.time.Instant;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Estimates the time on the store's clock, which is the only clock that all instances share. {@link SharedRecord} puts
 * that time into each write, so that a later instance can tell how long ago the group died.
 *
 * <p>This class reads the store's clock periodically and extrapolates, so that no write waits for a second call. The
 * estimate errs towards the future. A record that looked older than it is would let the next group begin while a lock
 * of the last group is still held.
 *
 * <p><b>Threads.</b> Runs on the control queue.
 */
final class StoreClock {

    /** The time between two readings of the store's clock. */
    static final Duration PAUSE = Duration.ofSeconds(10);

    private final StoreContext context;
    private final StoreCalls calls;
    private @Nullable Reading reading;

    /** When the store last answered, even if it has no clock. Null means that a reading is due. */
    private @Nullable Long answeredNanos;

    /** Whether a reading by {@link #readIfDue} is under way. */
    private boolean isAsking;

    /**
     * A time of the store, with the local monotonic and wall-clock times of the request. The store read its clock after
     * the request, so counting from the request can only overestimate the store's time.
     */
    private record Reading(long storeMillis, long requestNanos, long requestMillis) {}

    StoreClock(StoreCalls calls) {
        this.context = calls.context();
        this.calls = calls;
    }

    /**
     * Reads the store's time in epoch milliseconds. The result is empty if the store has no clock, or if the call
     * fails.
     */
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

    /** Discards the reading after a failed call, because a failover may lead to a server with a different clock. */
    void forget() {
        reading = null;
        answeredNanos = null;
    }

    /** Returns a time that the store's clock has not passed yet, or empty if there is no reading. */
    OptionalLong upperBound() {
        Reading known = reading;
        if (known == null) {
            return OptionalLong.empty();
        }
        // The monotonic clock stands still while a machine sleeps, so the wall clock counts if it has advanced further.
        // The local clock may also run slow, so the elapsed time is stretched by the margin that the lease allows.
        long passed =
                Math.max(context.since(known.requestNanos()).toMillis(), context.millis() - known.requestMillis());
        return OptionalLong.of(
                known.storeMillis() + passed * LeaseTimes.LEASE.toMillis() / LeaseTimes.SERVING.toMillis());
    }
}
