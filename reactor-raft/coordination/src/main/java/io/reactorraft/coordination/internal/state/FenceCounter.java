package io.reactorraft.coordination.internal.state;

import io.reactorraft.coordination.internal.rules.Rules;
import java.time.Instant;
import java.util.concurrent.TimeUnit;

/**
 * The single counter from which the state takes its numbers. It numbers sessions, fences and revisions, and never
 * falls.
 *
 * <p>A group that begins anew has lost entries, and with them numbers that are known outside. So the counter first goes on to the
 * microseconds of the log's time. A group that gives out fewer than a million numbers a second never gets ahead of that.
 */
public final class FenceCounter {
    /** More than a group gives out in a day at 10,000 a second. */
    static final long LEAP = 1_000_000_000;

    /** By how much clocks may be wrong. */
    private static final long CLOCK_ERROR = TimeUnit.SECONDS.toMicros(10);

    /** More than a group gives out that is younger than {@link #CLOCK_ERROR}. The clock makes up for it in a second. */
    private static final long SHORT_LEAP = 1_000_000;

    /** At 10,000 numbers a second. */
    private static final long MICROS_PER_NUMBER = 100;

    private long latest;
    private boolean leaps = true;

    /** The next number, in an entry of this time. */
    long next(Instant time, Rules rules) {
        if (leaps) {
            long byTime = TimeUnit.MILLISECONDS.toMicros(time.toEpochMilli());
            latest = rules == Rules.FIRST ? firstLeap(byTime) : leapTo(byTime);
            leaps = false;
        }
        return ++latest;
    }

    /** Gets ahead of the clock in a young group. A later restore follows the clock again, and so gives out lower numbers. */
    private long firstLeap(long byTime) {
        return byTime > latest + CLOCK_ERROR ? byTime : latest + LEAP;
    }

    /** Follows the clock wherever it can: only the clock knows which numbers other restores have given out. */
    private long leapTo(long byTime) {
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

    /**
     * Numbers may have been given out that this state does not know. The next one follows the time, not the latest that is known, or a
     * group that is restored twice from the same backup would give out the same numbers twice.
     */
    void leap() {
        leaps = true;
    }

    /** A store knows a bound for the numbers of earlier groups. No leap follows, since it could pass the bound that the store has next. */
    void continueAbove(long floor) {
        restore(Math.max(latest + SHORT_LEAP, floor), false);
    }

    public long latest() {
        return latest;
    }

    /** Whether the next number follows the time of the log. */
    boolean leaps() {
        return leaps;
    }

    void restore(long number, boolean nextLeaps) {
        latest = number;
        leaps = nextLeaps;
    }
}
