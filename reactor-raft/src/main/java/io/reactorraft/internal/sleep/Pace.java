package io.reactorraft.internal.sleep;

import io.reactorraft.RaftConfig;
import io.reactorraft.internal.loop.Ticker;

/**
 * The times of a group, which the heartbeats of its hosts have to keep while it sleeps.
 *
 * @param beatNanos the time between two heartbeats of a leader at rest; 0 if the election timeout is too short for a rest
 * @param timeoutNanos the election timeout
 */
record Pace(long tickNanos, long beatNanos, long timeoutNanos) {
    static Pace of(RaftConfig config) {
        long tick = config.heartbeatInterval().toNanos();
        return new Pace(tick, tick * Ticker.restTicks(config), tick * Ticker.electionTicks(config));
    }

    /**
     * The silence after which a host counts as lost. Members that are awake give up after one to two election timeouts, and sleeping ones
     * all give up together, so they take the middle.
     */
    long lostNanos() {
        return timeoutNanos + timeoutNanos / 2;
    }

    /** How long a write or a read may be under way in a sleeping group. The node's next tick comes after this time, and looks. */
    long graceNanos() {
        return beatNanos - tickNanos;
    }

    /** A pace that is fast enough for both. */
    Pace and(Pace other) {
        return new Pace(
                Math.min(tickNanos, other.tickNanos),
                Math.min(beatNanos, other.beatNanos),
                Math.min(timeoutNanos, other.timeoutNanos));
    }
}
