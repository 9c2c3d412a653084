package io.reactorraft.coordination.internal.session;

import java.time.Duration;

/**
 * How long the owner of a session may act as the holder of its locks, judged by its own clock alone. Members, Java clients and the
 * command line share this rule.
 *
 * <p>The session is trusted for four fifths of its time, counted from when the last confirmed heartbeat was sent. The leader ends the
 * session after its whole time, counted from when it saw that heartbeat, which is later. The last fifth allows for clocks that run at
 * different speeds. Until the trust ends, an election or an unreachable group changes nothing.
 *
 * <p>All instants are those of {@link System#nanoTime}, which may overflow.
 *
 * @param sentNanos when the last confirmed heartbeat was sent, or else the request that opened the session
 */
public record SessionTrust(Duration sessionTime, long sentNanos) {

    /** The trust after the group has confirmed a heartbeat that was sent then. Answers may overtake one another. */
    public SessionTrust confirmed(long beatSentNanos) {
        return beatSentNanos - sentNanos > 0 ? new SessionTrust(sessionTime, beatSentNanos) : this;
    }

    /** How long the session is trusted after a heartbeat was sent. */
    public Duration span() {
        return Duration.ofNanos(sessionTime.toNanos() / 5 * 4);
    }

    /** The time until the trust ends. Zero or less once it has ended. */
    long remainingNanos(long nowNanos) {
        return span().toNanos() - (nowNanos - sentNanos);
    }

    public boolean holdsAt(long nowNanos) {
        return remainingNanos(nowNanos) > 0;
    }
}
