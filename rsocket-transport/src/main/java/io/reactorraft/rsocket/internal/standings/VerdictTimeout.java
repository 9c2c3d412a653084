package io.reactorraft.rsocket.internal.standings;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long the handshake verdict between this node and a peer has been pending. That is normal while one of them recovers its log,
 * but a member that hangs or keeps restarting must be reported. Used only on the control loop.
 */
public final class VerdictTimeout {

    /** One warning is logged after this many times the maximum redial delay, which is one minute by default. */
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

    /** Records that the verdict is still pending. Returns true once, when the warning is due. */
    public boolean isToBeSaid(long nowNanos) {
        if (sinceNanos == null) {
            sinceNanos = nowNanos;
        }
        boolean due = !said && nowNanos - sinceNanos >= patience.toNanos();
        said |= due;
        return due;
    }

    /** Records that the verdict has arrived. Returns true if a warning was logged, so that the recovery should be logged too. */
    public boolean ends() {
        boolean was = said;
        said = false;
        sinceNanos = null;
        return was;
    }
}
