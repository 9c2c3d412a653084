package io.reactorraft.coordination.internal.state;

import io.reactorraft.coordination.internal.rules.Rules;
import io.reactorraft.coordination.internal.store.Leaps;
import java.time.Instant;

/**
 * The single counter from which the state takes its numbers. It numbers sessions, fences and revisions, and never
 * falls.
 *
 * <p>A group that begins anew has lost entries, and with them numbers that are known outside. So the counter first goes on to the
 * microseconds of the log's time. A group that gives out fewer than a million numbers a second never gets ahead of that.
 */
public final class FenceCounter {
    private long latest;
    private boolean leaps = true;

    /** The next number, in an entry of this time. */
    long next(Instant time, Rules rules) {
        if (leaps) {
            latest = rules == Rules.FIRST ? firstLeap(Leaps.micros(time)) : Leaps.after(latest, time);
            leaps = false;
        }
        return ++latest;
    }

    /** Gets ahead of the clock in a young group. A later restore follows the clock again, and so gives out lower numbers. */
    private long firstLeap(long byTime) {
        return byTime > latest + Leaps.CLOCK_ERROR ? byTime : latest + Leaps.LEAP;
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
        restore(Math.max(latest + Leaps.SHORT_LEAP, floor), false);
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
