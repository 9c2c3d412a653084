package io.reactorraft.coordination;

import java.time.Duration;
import java.time.Instant;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The times at which a {@link Job} fires, with millisecond precision. The methods must not block, and must return the
 * same results on every instance.
 */
public interface Schedule {

    /** Returns the first firing time later than {@code after}, or null if there is none. */
    @Nullable
    Instant next(Instant after);

    /** Returns a readable description of 1 to 256 characters. The Raft group compares it to detect a changed schedule. */
    String description();

    /** Returns true if firings are relative to the last run (fixed delay or rate), or false for calendar times. */
    default boolean isInterval() {
        return this instanceof Interval;
    }

    /** Creates a schedule from a function that computes the next firing time, for example from a cron expression. */
    static Schedule of(String description, Function<Instant, ? extends @Nullable Instant> next) {
        return new Schedule() {
            @Override
            public @Nullable Instant next(Instant after) {
                return next.apply(after);
            }

            @Override
            public String description() {
                return description;
            }
        };
    }

    /**
     * Creates a schedule that fires a fixed delay after the end of the last run on any instance.
     *
     * @param initialDelay the delay before the first run in the group. It does not apply again when an instance
     *     restarts
     */
    static Schedule fixedDelay(Duration delay, Duration initialDelay) {
        return new Interval(delay, initialDelay, true);
    }

    /**
     * Creates a schedule that fires a fixed period after the scheduled time of the last run on any instance.
     *
     * @param initialDelay the delay before the first run in the group. It does not apply again when an instance
     *     restarts
     */
    static Schedule fixedRate(Duration period, Duration initialDelay) {
        return new Interval(period, initialDelay, false);
    }
}
