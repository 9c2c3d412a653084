package io.reactorraft.rsocket.internal.network;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Computes the delay before a peer is dialled again. The delay doubles with every failure, up to a limit. It has jitter, so that the
 * members of a group do not all dial a returning member at the same time.
 */
public final class Backoff {

    /** Multiplies the maximum delay after a rejected handshake, which usually lasts until an operator changes something. */
    static final int REFUSED_FACTOR = 5;

    private static final int MAX_DOUBLINGS = 10;

    private final long minMillis;
    private final long maxMillis;
    private final RandomGenerator random;
    private int failures;

    public Backoff(Duration min, Duration max, RandomGenerator random) {
        minMillis = min.toMillis();
        maxMillis = max.toMillis();
        this.random = random;
    }

    /** Counts a failure, and returns the next delay in milliseconds. */
    public long next(boolean refused) {
        long max = maxMillis * (refused ? REFUSED_FACTOR : 1);
        long delay = Math.min(max, minMillis << Math.min(MAX_DOUBLINGS, failures++));
        return random.nextLong(delay / 2, delay + 1);
    }

    public void reset() {
        failures = 0;
    }
}
