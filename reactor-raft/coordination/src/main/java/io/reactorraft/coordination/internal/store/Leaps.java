package io.reactorraft.coordination.internal.store;

import java.time.Instant;
import java.util.concurrent.TimeUnit;

/**
 * Where a counter of revisions or fencing tokens continues after its group has lost entries: at the microseconds of the log's time. Until the
 * year 2255 that is below 2^53, so every reader of JSON keeps the numbers exact. Part of the rules: never change it.
 */
public final class Leaps {

    /** More than a group gives out in a day at 10,000 a second. */
    public static final long LEAP = 1_000_000_000;

    /** By how much clocks may be wrong. */
    public static final long CLOCK_ERROR = TimeUnit.SECONDS.toMicros(10);

    /** More than a group gives out that is younger than {@link #CLOCK_ERROR}. The clock makes up for it in a second. */
    public static final long SHORT_LEAP = 1_000_000;

    /** At 10,000 numbers a second. */
    private static final long MICROS_PER_NUMBER = 100;

    private Leaps() {}

    public static long micros(Instant time) {
        return TimeUnit.MILLISECONDS.toMicros(time.toEpochMilli());
    }

    /** Follows the clock wherever it can: only the clock knows which numbers other restores have given out. */
    public static long after(long latest, Instant time) {
        long byTime = micros(time);
        long ahead = latest - byTime;
        if (ahead < 0) {
            return byTime;
        }
        if (ahead <= CLOCK_ERROR) {
            return latest + SHORT_LEAP;
        }
        // The clock was set back, or version 1 has leapt. A later restore of the same state still begins higher.
        return latest + 2 * LEAP - Math.min(LEAP, ahead / MICROS_PER_NUMBER);
    }
}
