package io.reactorraft.coordination;

import java.time.Duration;
import java.time.Instant;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The times at which a {@link Job} fires. Times count in whole milliseconds. The methods must not block, and answer the
 * same on every instance.
 */
public interface Schedule {

    /** The first firing later than {@code after}; null: there is none. */
    @Nullable
    Instant next(Instant after);

    /** The schedule for people, in 1 to 256 characters. The group notices a changed schedule by this text. */
    String description();

    /** Whether the firings count from the group's last run, as with a fixed delay or rate. Else they are times of the calendar. */
    default boolean isInterval() {
        return this instanceof Interval;
    }

    /** Fires at the times that a function gives, such as that of a cron expression. */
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
     * Fires so long after the group's last run has ended.
     *
     * @param initialDelay before the first run in the group. A restart of an instance does not count it again
     */
    static Schedule fixedDelay(Duration delay, Duration initialDelay) {
        return new Interval(delay, initialDelay, true);
    }

    /**
     * Fires so long after the scheduled time of the group's last run.
     *
     * @param initialDelay before the first run in the group. A restart of an instance does not count it again
     */
    static Schedule fixedRate(Duration period, Duration initialDelay) {
        return new Interval(period, initialDelay, false);
    }
}
