package io.reactorraft.internal.proposal;

import io.reactorraft.internal.state.AppliedView;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.function.LongSupplier;

/**
 * Keeps a leader from appending to a temporary log faster than snapshots shorten it. No snapshot can replace entries that are not applied,
 * so a burst of them could fill the disks of all members for good.
 *
 * <p><b>Threads.</b> Loop only.
 */
final class LogBackpressure {

    /** Bytes that are appended and not applied, above which proposals wait. */
    static final long MAX_UNAPPLIED_BYTES = 3L << 20;

    private final LongSupplier logBound;
    private final LongSupplier nanoTime;
    private final long patienceNanos;
    private final ArrayDeque<Batch> unapplied = new ArrayDeque<>();
    private long unappliedBytes;
    private long reachedBound = -1;
    private long reachedNanos;

    private record Batch(long term, long lastIndex, long bytes) {}

    /**
     * Nothing is appended yet.
     *
     * @param logBound how far the applied bytes may grow until the next snapshot
     * @param patience how long proposals wait for one snapshot
     */
    LogBackpressure(LongSupplier logBound, LongSupplier nanoTime, Duration patience) {
        this.logBound = logBound;
        this.nanoTime = nanoTime;
        this.patienceNanos = patience.toNanos();
    }

    void appended(long term, long lastIndex, long bytes) {
        unapplied.add(new Batch(term, lastIndex, bytes));
        unappliedBytes += bytes;
    }

    /** Bytes that may be appended now; 0 or less: proposals wait. */
    long room(long term, long appliedIndex, long appliedBytes) {
        while (!unapplied.isEmpty()
                && (unapplied.element().lastIndex <= appliedIndex || unapplied.element().term != term)) {
            unappliedBytes -= unapplied.remove().bytes;
        }
        long bound = logBound.getAsLong();
        long left = bound - appliedBytes;
        boolean isIgnored = left <= 0 && isSnapshotLate(bound);
        return (isIgnored ? MAX_UNAPPLIED_BYTES : Math.min(left, MAX_UNAPPLIED_BYTES)) - unappliedBytes;
    }

    private boolean isSnapshotLate(long bound) {
        if (bound != reachedBound) {
            reachedBound = bound;
            reachedNanos = nanoTime.getAsLong();
        }
        return nanoTime.getAsLong() - reachedNanos > patienceNanos;
    }

    /** As {@link #room(long, long, long)}, after what this view has applied. */
    long room(long term, AppliedView applied) {
        return room(term, applied.index(), applied.logBytes());
    }
}
