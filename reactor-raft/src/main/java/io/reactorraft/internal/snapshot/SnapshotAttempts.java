package io.reactorraft.internal.snapshot;

import io.reactorraft.Alarm;
import io.reactorraft.RaftConfig;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The attempts at one kind of snapshot, full or thin: when the next one may begin, and the alarm if they fail.
 *
 * <p><b>Threads.</b> Any.
 */
final class SnapshotAttempts {
    /** Failures in a row that raise the alarm: one may be chance, unless a codec has refused the state. */
    static final int FAILURES = 3;

    /** Failures after which the pause is not doubled any more. */
    static final int MAX_DOUBLINGS = 6;

    private final RaftConfig config;
    private final String harm;
    private int failures;
    private boolean wasRefusal;
    private String cause = "";
    private @Nullable Long endedNanos;

    /** {@code harm} begins the alarm, and says what happens without such snapshots. */
    SnapshotAttempts(RaftConfig config, String harm) {
        this.config = config;
        this.harm = harm;
    }

    /** Whether the pause since the last attempt is over. It doubles with each failure. */
    synchronized boolean isRested(Duration pause, long nowNanos) {
        Duration least = pause.isZero() && failures > 0 ? config.heartbeatInterval() : pause;
        long nanos = least.toNanos() << Math.min(Math.max(failures - 1, 0), MAX_DOUBLINGS);
        return endedNanos == null || nowNanos - endedNanos >= nanos;
    }

    /** The pause begins now. */
    synchronized void ended(long nowNanos) {
        endedNanos = nowNanos;
    }

    /** A snapshot was taken, or none is needed any more. */
    synchronized void forgetFailures() {
        failures = 0;
    }

    /** {@code isRefusal}: a codec has refused the state. */
    synchronized void failed(Throwable why, boolean isRefusal) {
        failures++;
        wasRefusal = isRefusal;
        cause = why.toString();
    }

    /** Whether the latest attempt has failed. */
    synchronized boolean hasFailed() {
        return failures > 0;
    }

    /** Whether the latest attempt has failed because a codec refused the state. */
    synchronized boolean isRefused() {
        return failures > 0 && wasRefusal;
    }

    /** {@code progressNanos}: when the snapshot under way got further; null: none is being saved. */
    synchronized List<Alarm> alarms(@Nullable Long progressNanos, long nowNanos) {
        if (progressNanos != null
                && nowNanos - progressNanos > config.slowApply().toNanos()) {
            return List.of(alarm("the one under way has stood still for more than " + config.slowApply()
                    + ": see whether the Flux of snapshot() blocks or never completes, and whether the disk answers"));
        }
        return failures < FAILURES && !isRefused()
                ? List.of()
                : List.of(alarm(failures + " failed in a row, the last one with: " + cause));
    }

    private Alarm alarm(String why) {
        return new Alarm(Alarm.Kind.SNAPSHOTS_FAIL, harm + ": " + why);
    }
}
