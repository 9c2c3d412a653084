package io.reactorraft.coordination.internal.commit;

import io.reactorraft.coordination.internal.replica.TableLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the functions that were set aside because they are slow. It bounds their threads, and gives up a function that does not return.
 * Only the owner of the {@link Committer} uses it.
 */
public final class Watchdog {

    /** After this time a round takes no further function, and a function that still runs is set aside. */
    public static final Duration SLOW = Duration.ofMillis(100);

    /** Each function that is set aside keeps a thread. At this limit, no function begins until one of them has returned. */
    public static final int MAX_SET_ASIDE = 16;

    private static final Logger LOG = LoggerFactory.getLogger(Watchdog.class);

    private final List<Run> runs = new ArrayList<>();

    static boolean isSlow(long runNanos) {
        return runNanos >= SLOW.toNanos();
    }

    void watch(Run run) {
        runs.add(run);
    }

    void forget(Run run) {
        runs.remove(run);
    }

    int freeThreads() {
        return MAX_SET_ASIDE - runs.size();
    }

    /** Whether a function still has time. One that was given up needs no further look. */
    boolean isWatching() {
        return runs.stream().anyMatch(run -> !run.isGivenUp());
    }

    /** Whether no thread can be expected to come free. */
    boolean isHopeless() {
        return freeThreads() <= 0 && !isWatching();
    }

    /** Only the time of this run counts. A call that has spent its time on conflicts neither blocks nor loops. */
    void giveUpStuck(String proposer, long nowNanos, BiConsumer<Call<?>, Throwable> fail) {
        for (Run run : runs) {
            StackTraceElement[] place = run.hasTaken(TableLog.TIMEOUT, nowNanos) ? run.giveUp() : null;
            if (place != null) {
                IllegalStateException stuck = new IllegalStateException(
                        "The function of a transaction has not returned in "
                                + TableLog.TIMEOUT.toSeconds()
                                + " s, and is interrupted. Nothing was written. Unless the process was paused, the function blocks or loops");
                stuck.setStackTrace(place);
                LOG.warn("{} gives up a transaction", proposer, stuck);
                fail.accept(run.call(), stuck);
            }
        }
    }
}
