package io.reactorraft.internal.stream;

import java.time.Duration;

/**
 * Remembers how far behind a stream was when its subscriber left. A subscriber that fails on a command and tries again later has no open
 * stream most of the time, so the lag of the open streams would hide it.
 *
 * <p><b>Threads.</b> The signal thread.
 */
final class AbandonedLag {
    /** How long the lag counts. That is longer than the usual pause between two tries. */
    static final Duration MAX_AGE = Duration.ofSeconds(30);

    private long entries;
    private long sinceNanos;

    void add(long lag, long nowNanos) {
        if (lag > 0 && lag >= lag(nowNanos)) {
            entries = lag;
            sinceNanos = nowNanos;
        }
    }

    long lag(long nowNanos) {
        return nowNanos - sinceNanos < MAX_AGE.toNanos() ? entries : 0;
    }

    void forget() {
        entries = 0;
    }
}
