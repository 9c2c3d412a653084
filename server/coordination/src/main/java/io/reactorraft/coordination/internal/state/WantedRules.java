package io.reactorraft.coordination.internal.state;

import io.reactorraft.coordination.internal.rules.Rules;
import java.time.Duration;

/**
 * The version of the rules that the jobs need. It is no part of the replicated state, because a job asks again until the version is in
 * force. On the apply thread, unless a method says otherwise.
 */
final class WantedRules {
    /**
     * Version 4 is wanted for so long after a late outcome was refused. An outcome that was given up beside an old member must not close
     * the way back when that member is upgraded.
     */
    static final Duration WISH_TIME = Duration.ofSeconds(10);

    private volatile boolean wantsThird;
    private volatile boolean wantsFourth;
    private long wishMillis;

    /** On any thread. */
    int version() {
        return wantsFourth ? Rules.FOURTH_VERSION : wantsThird ? Rules.THIRD_VERSION : 2;
    }

    void wantThird() {
        wantsThird = true;
    }

    void wantFourth(long now) {
        wishMillis = now;
        wantsFourth = true;
    }

    /** The time of the log may also have been set back. */
    void passTime(long now) {
        if (wantsFourth && Math.abs(now - wishMillis) > WISH_TIME.toMillis()) {
            wantsFourth = false;
        }
    }
}
