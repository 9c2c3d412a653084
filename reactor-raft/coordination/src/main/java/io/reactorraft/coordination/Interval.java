package io.reactorraft.coordination;

import java.time.Duration;
import java.time.Instant;

/**
 * A fixed-delay or fixed-rate schedule. The next firing is relative to the job's last run on any instance.
 *
 * @param fromEnd true if the interval starts when a run ends (fixed delay), false if it starts at the run's scheduled time
 */
record Interval(Duration length, Duration initialDelay, boolean fromEnd) implements Schedule {
    /** Durations are capped at this value, so that adding them to a timestamp cannot overflow. */
    private static final Duration MAX_DURATION = Duration.ofDays(1_000 * 365L);

    Interval {
        if (length.compareTo(Duration.ofMillis(1)) < 0) {
            throw new IllegalArgumentException("a fixed delay or rate is at least 1 ms, got " + length);
        }
        if (initialDelay.isNegative()) {
            throw new IllegalArgumentException("an initial delay cannot be negative, got " + initialDelay);
        }
        // Long.MAX_VALUE is a common way to say "never again".
        length = length.compareTo(MAX_DURATION) > 0 ? MAX_DURATION : length;
        initialDelay = initialDelay.compareTo(MAX_DURATION) > 0 ? MAX_DURATION : initialDelay;
    }

    @Override
    public Instant next(Instant after) {
        return after.plusMillis(length.toMillis());
    }

    @Override
    public String description() {
        return (fromEnd ? "fixed delay of " : "fixed rate of ") + length;
    }
}
