package io.reactorraft.rsocket.internal.standings;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long this node or a peer has been unable to decide whether it accepts the other's handshake. That is normal while one of
 * them recovers its log, but a member that hangs or keeps restarting must be reported. Used only on the transport's control loop (a single
 * thread).
 */
public final class VerdictTimeout {

    /** An undecided handshake causes one warning after this many times the maximum reconnect delay: after one minute by default. */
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

    /** Records that the handshake is still undecided. Returns true once, when the warning is due. */
    public boolean isToBeSaid(long nowNanos) {
        if (sinceNanos == null) {
            sinceNanos = nowNanos;
        }
        boolean due = !said && nowNanos - sinceNanos >= patience.toNanos();
        said |= due;
        return due;
    }

    /** Records that the handshake is decided. Returns true if a warning was logged, so that the recovery should be logged too. */
    public boolean ends() {
        boolean was = said;
        said = false;
        sinceNanos = null;
        return was;
    }
}
