package io.reactorraft.internal.snapshot;

import io.reactorraft.Alarm;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Whether this node still gets its snapshots taken. If it does not, its log grows without end, so an alarm says why.
 *
 * <p><b>Threads.</b> Any.
 */
final class SnapshotAlarm {

    /** Failures in a row that raise the alarm: one may be chance. */
    static final int FAILURES = 3;

    private final Duration patience;
    private int failures;
    private String cause = "";

    /**
     * No snapshot was tried.
     *
     * @param patience for how long one may stand still
     */
    SnapshotAlarm(Duration patience) {
        this.patience = patience;
    }

    synchronized void taken() {
        failures = 0;
    }

    synchronized void failed(Throwable why) {
        failures++;
        cause = why.toString();
    }

    /** Failures since the latest snapshot that was taken. */
    synchronized int failures() {
        return failures;
    }

    /** {@code progressNanos}: when the snapshot under way got further; null: none is being saved. */
    synchronized List<Alarm> alarms(@Nullable Long progressNanos, long nowNanos) {
        if (progressNanos != null && nowNanos - progressNanos > patience.toNanos()) {
            return List.of(alarm("the one under way has stood still for more than " + patience
                    + ": see whether the Flux of snapshot() blocks or never completes, and whether the disk answers"));
        }
        return failures < FAILURES
                ? List.of()
                : List.of(alarm(failures + " failed in a row, the last one with: " + cause));
    }

    private static Alarm alarm(String why) {
        return new Alarm(
                Alarm.Kind.SNAPSHOTS_FAIL, "takes no snapshots, so its log grows until the disk is full: " + why);
    }
}
