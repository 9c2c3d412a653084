package io.reactorraft.internal.catchup;

import io.reactorraft.RaftStatus.CatchUp;
import io.reactorraft.internal.room.SnapshotSlots;
import io.reactorraft.proto.Message;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;

/**
 * A snapshot that a leader owes one member, and what the leader has taken for it: a place, a held log, room on its disks, and a transfer.
 * {@link OutgoingSnapshots} moves it through its steps.
 *
 * <pre>
 *   WAITING ─ has a place ─▶ ADMITTED ─ is captured, or has a file ─▶ SENDING ─ has arrived ─▶ REPLICATING ─ the member keeps up ─▶ end
 *      ▲────────────────────────── the member is busy ─────────────────────┘
 * </pre>
 *
 * <p><b>Threads.</b> Loop only, but for {@link #sentBytes}.
 */
final class OutgoingSnapshot {
    enum Step {
        WAITING,
        ADMITTED,
        SENDING,
        REPLICATING
    }

    final String peer;
    final long createdNanos;
    final AtomicLong sentBytes = new AtomicLong();

    Step step = Step.WAITING;

    /** When the core last said that the member needs a snapshot. */
    long neededNanos;

    /** No transfer begins before this time. */
    long notBeforeNanos;

    boolean isUrgent;
    int refusals;
    long expectedBytes;

    /** Whether a store writes a file for this copy, since its last stream took too much room. */
    boolean isFallback;

    SnapshotSlots.@Nullable Ticket ticket;

    @Nullable
    DiskReservation claim;

    /** The member needs the entries after this index. */
    long heldAfter = Long.MAX_VALUE;

    /** Tells the member to install the snapshot. Null before the transfer. */
    @Nullable
    Message install;

    /** When the copy was admitted, when it arrived, or when the member last took entries after that. */
    long movedNanos;

    private long match;
    private long aim;
    private long aimedNanos;
    private final PhaseMeter meter;
    private Disposable.Swap transfer = Disposables.swap();

    OutgoingSnapshot(String peer, long nowNanos) {
        this.peer = peer;
        this.createdNanos = nowNanos;
        this.neededNanos = nowNanos;
        this.notBeforeNanos = nowNanos;
        this.meter = new PhaseMeter(peer, CatchUp.Phase.WAITING, 0, nowNanos);
    }

    /** The present attempt. It is disposed of when the attempt is over, and its late results then count for nothing. */
    Disposable.Swap transfer() {
        return transfer;
    }

    /** Whether the member's snapshot is a stream, which has no size. */
    boolean isStream() {
        return install != null && install.getSnapshot().getSizeBytes() == 0;
    }

    /** The member has the entries up to this index, or a snapshot that replaces them. */
    void reached(long index, long nowNanos) {
        movedNanos = index > match ? nowNanos : movedNanos;
        match = Math.max(match, index);
        heldAfter = Math.max(heldAfter, index);
    }

    /** The member keeps up if it soon has the entries up to this index, which the leader has now. */
    void aim(long lastIndex, long nowNanos) {
        aim = lastIndex;
        aimedNanos = nowNanos;
    }

    /** A member that took longer than {@code soonNanos} to reach its aim has fallen behind meanwhile, and gets the next aim. */
    boolean keepsUp(long confirmed, long lastIndex, long soonNanos, long nowNanos) {
        if (confirmed < aim) {
            return false;
        }
        boolean wasSoon = nowNanos - aimedNanos <= soonNanos || confirmed >= lastIndex;
        aim(lastIndex, nowNanos);
        return wasSoon;
    }

    void end() {
        cancelTransfer();
        dropHold();
        releasePlace();
    }

    void cancelTransfer() {
        transfer.dispose();
        transfer = Disposables.swap();
        sentBytes.set(0);
    }

    /** Lets go of the log and the room. */
    void dropHold() {
        heldAfter = Long.MAX_VALUE;
        if (claim != null) {
            claim.end();
            claim = null;
        }
    }

    void releasePlace() {
        if (ticket != null) {
            ticket.release();
            ticket = null;
        }
    }

    CatchUp show(LogSizeIndex points, long nowNanos) {
        if (step == Step.REPLICATING) {
            long missed = points.bytesAfter(match);
            return meter.show(CatchUp.Phase.REPLICATING, points.bytes() - missed, missed, 0, nowNanos);
        }
        long sent = sentBytes.get();
        CatchUp.Phase phase = step == Step.SENDING ? CatchUp.Phase.SENDING : CatchUp.Phase.WAITING;
        return meter.show(phase, sent, sent, expectedBytes, nowNanos);
    }
}
