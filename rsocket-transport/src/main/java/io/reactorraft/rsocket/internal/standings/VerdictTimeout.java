package io.reactorraft.rsocket.internal.standings;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Measures for how long this node and a peer have had no handshake verdict on each other. That is so for as long as one
 * of us reads its log back, and no reason to worry; one that never gets on with it, or starts again and again, must not
 * go unnoticed. Belongs to the control loop.
 */
public final class VerdictTimeout {

    /** After so many of the longest waits between two calls it is said, once: a minute, unless they are set otherwise. */
    public static final int WAITS_BEFORE_REPORT = 60;

    private final Duration patience;
    private @Nullable Long sinceNanos;
    private boolean said;

    public VerdictTimeout(Duration longestWait) {
        patience = longestWait.multipliedBy(WAITS_BEFORE_REPORT);
    }

    public Duration patience() {
        return patience;
    }

    /** There is still no verdict. Whether it is to be said. */
    public boolean isToBeSaid(long nowNanos) {
        if (sinceNanos == null) {
            sinceNanos = nowNanos;
        }
        boolean due = !said && nowNanos - sinceNanos >= patience.toNanos();
        said |= due;
        return due;
    }

    /** There is a verdict. Whether that is to be said, since it was said that there was none. */
    public boolean ends() {
        boolean was = said;
        said = false;
        sinceNanos = null;
        return was;
    }
}
