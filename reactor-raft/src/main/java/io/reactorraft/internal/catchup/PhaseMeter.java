package io.reactorraft.internal.catchup;

import io.reactorraft.RaftStatus.CatchUp;
import java.time.Duration;

/** Measures the duration and the rate of a catch-up's present phase. Not thread-safe. */
final class PhaseMeter {
    /** The rate is the average over at least this time, once the phase is that old. */
    private static final long WINDOW_NANOS = Duration.ofSeconds(2).toNanos();

    private final String memberId;
    private CatchUp.Phase phase;
    private long sinceNanos;
    private Sample older;
    private Sample newer;

    private record Sample(long nanos, long progress) {}

    PhaseMeter(String memberId, CatchUp.Phase phase, long progress, long nowNanos) {
        this.memberId = memberId;
        this.phase = phase;
        this.sinceNanos = nowNanos;
        this.older = new Sample(nowNanos, progress);
        this.newer = older;
    }

    /** {@code progress}: a count of bytes that rises within a phase. */
    CatchUp show(CatchUp.Phase now, long progress, long bytes, long expectedBytes, long nowNanos) {
        Sample sample = new Sample(nowNanos, progress);
        if (now != phase) {
            phase = now;
            sinceNanos = nowNanos;
            older = sample;
            newer = sample;
        } else if (nowNanos - newer.nanos >= WINDOW_NANOS) {
            older = newer;
            newer = sample;
        }
        long rate = (long) (Math.max(0, progress - older.progress) * 1e9 / Math.max(1, nowNanos - older.nanos));
        return new CatchUp(memberId, phase, bytes, expectedBytes, rate, Duration.ofNanos(nowNanos - sinceNanos));
    }
}
