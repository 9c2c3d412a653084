package io.reactorraft.testkit.internal.world;

import java.util.concurrent.TimeUnit;

/**
 * One start of one simulated process: it can be killed, stopped for a while, and has a clock of its own that runs a
 * little fast or slow.
 */
public final class Incarnation {
    private final VirtualTime time;
    private final long driftPartsPerMillion;
    private final long wallSkewMillis;
    private final boolean hasSteeredWallClock;
    private boolean dead;
    private long stoppedUntilNanos;
    private long stoodStillNanos;
    private long suspendedNanos;

    public Incarnation(VirtualTime time, long driftPartsPerMillion, long wallSkewMillis) {
        this(time, driftPartsPerMillion, wallSkewMillis, false);
    }

    /** @param hasSteeredWallClock whether the wall clock keeps its skew, however the monotonic clock drifts */
    public Incarnation(VirtualTime time, long driftPartsPerMillion, long wallSkewMillis, boolean hasSteeredWallClock) {
        this.hasSteeredWallClock = hasSteeredWallClock;
        this.time = time;
        this.driftPartsPerMillion = driftPartsPerMillion;
        this.wallSkewMillis = wallSkewMillis;
    }

    /** Nothing of it happens from now on. */
    public void kill() {
        dead = true;
    }

    public boolean dead() {
        return dead;
    }

    /** Stops the whole process, as a long collection of garbage does; what is due meanwhile happens afterwards. */
    public void pause(long nanos) {
        long before = stoppedForNanos();
        stoppedUntilNanos = Math.max(stoppedUntilNanos, time.now() + nanos);
        stoodStillNanos += stoppedForNanos() - before;
    }

    /** As {@link #pause}, and the monotonic clock does not count that time. */
    public void suspend(long nanos) {
        long before = stoppedForNanos();
        pause(nanos);
        suspendedNanos += stoppedForNanos() - before;
    }

    /** The time that the monotonic clock has not counted. */
    long suspendedNanos() {
        return suspendedNanos;
    }

    /** For how long it has stood still since its start, what is still to come included. */
    long stoodStillNanos() {
        return stoodStillNanos;
    }

    /** For how long it stands still yet; 0: it runs. */
    public long stoppedForNanos() {
        return Math.max(0, stoppedUntilNanos - time.now());
    }

    /** The monotonic clock of this process. */
    public long nanoTime() {
        return time.now() + scaled(time.now()) - suspendedNanos;
    }

    public long wallMillis() {
        return 1_700_000_000_000L
                + wallSkewMillis
                + TimeUnit.NANOSECONDS.toMillis(hasSteeredWallClock ? time.now() : nanoTime() + suspendedNanos);
    }

    /** How long a delay of this process really takes: a fast clock is early. */
    long realDelay(long delayNanos) {
        return delayNanos - scaled(delayNanos);
    }

    private long scaled(long nanos) {
        long withinMillisecond = hasSteeredWallClock ? nanos % 1_000_000 * driftPartsPerMillion / 1_000_000 : 0;
        return nanos / 1_000_000 * driftPartsPerMillion + withinMillisecond;
    }
}
