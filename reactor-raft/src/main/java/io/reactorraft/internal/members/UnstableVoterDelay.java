package io.reactorraft.internal.members;

import java.time.Duration;

/**
 * Delays the vote of the second of two members, if that member has lost its vote again and again. Each loss stops the writes for half
 * an election timeout, so a member that stalls every second would otherwise hold the group up all the time. The first loss
 * delays nothing, because a crash of the only voter ends the group.
 *
 * <p>A leader has only one such member at a time, so one member is remembered. Not thread-safe.
 */
final class UnstableVoterDelay {

    /** The delay after the second loss. It doubles with each further loss. */
    static final Duration FIRST_DELAY = Duration.ofSeconds(2);

    static final Duration MAX_DELAY = Duration.ofSeconds(30);

    /** Earlier losses no longer count once this time has passed after the delay. */
    static final Duration FORGOTTEN_AFTER = Duration.ofSeconds(30);

    private String id = "";
    private long delayNanos;
    private long endNanos;

    void lostVote(String member, long nowNanos) {
        boolean isRepeated = member.equals(id) && nowNanos - endNanos < FORGOTTEN_AFTER.toNanos();
        delayNanos = isRepeated ? Math.min(Math.max(2 * delayNanos, FIRST_DELAY.toNanos()), MAX_DELAY.toNanos()) : 0;
        id = member;
        endNanos = nowNanos + delayNanos;
    }

    boolean delays(String member, long nowNanos) {
        return member.equals(id) && nowNanos - endNanos < 0;
    }
}
