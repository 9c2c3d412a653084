package io.reactorraft.internal.snapshot;

import io.reactorraft.internal.catchup.LogRetention;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.internal.stream.CommitStreams;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.LogStore;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Deletes the part of the log that a snapshot replaces, but for what somebody still needs.
 *
 * <p><b>Threads.</b> Any.
 */
final class LogCompaction {
    /** A group may keep so many times of a shared log what it may have of its own since its latest snapshot. */
    static final int HELD_SNAPSHOTS = 4;

    private final NodeContext node;
    private final LogStore log;
    private final SharedLogPressure shared;
    private final LongSupplier dueBytes;
    private final LogHolds holds;
    private final boolean isTemporary;
    private final boolean hasStore;
    private final LogRetention forMembers;
    private final LogTail tail = new LogTail();
    private volatile @Nullable Cut latest;
    private volatile long doneUpTo;
    private long continuedNanos;

    /** The arguments of {@link #compact}. */
    private record Cut(long older, SnapshotMetadata newest, long logBytes) {}

    /** {@code dueBytes}: how much log there may be after the latest snapshot. */
    LogCompaction(
            NodeContext node,
            SharedLogPressure shared,
            LogRetention forMembers,
            CommitStreams streams,
            LongSupplier dueBytes,
            boolean hasStore) {
        this.hasStore = hasStore;
        this.node = node;
        this.log = node.services().log();
        this.shared = shared;
        this.forMembers = forMembers;
        this.dueBytes = dueBytes;
        this.isTemporary = log.isTemporary();
        this.holds = new LogHolds(streams, this::affordableHold);
    }

    /** After each batch. */
    void applied(AppliedView view) {
        holds.applied(view.index(), view.logBytes());
        forMembers.applied(view.index(), view.logBytes());
        if (isTemporary) {
            tail.applied(view.index(), view.logBytes());
        }
    }

    /** Whether a temporary log has filled its disk. */
    boolean mustMakeRoom() {
        return isTemporary && log.isFull();
    }

    /** Whether this group alone keeps much of a log that it shares. */
    boolean keepsOthersFiles() {
        return log.heldBytes(node.groupId()) / HELD_SNAPSHOTS > dueBytes.getAsLong();
    }

    /**
     * Compacts the log after a snapshot was marked.
     *
     * @param older the index of the snapshot before it
     * @param logBytes how much of the log had been applied when the snapshot was captured
     */
    Mono<Void> compact(long older, SnapshotMetadata newest, long logBytes) {
        Cut cut = new Cut(older, newest, logBytes);
        latest = cut;
        return compactTo(upTo(cut));
    }

    /** Whether the latest snapshot replaces entries that a member still needs. Another snapshot would free nothing then. */
    boolean waitsForMember() {
        return forMembers.blocks();
    }

    /** Once a tick, on the loop: deletes the entries that members have got meanwhile, or that are no longer kept for them. */
    void tick() {
        Cut cut = latest;
        if (cut == null || !waitsForMember()) {
            return;
        }
        long upTo = upTo(cut);
        long now = node.nanoTime();
        boolean isRested =
                now - continuedNanos >= node.config().electionTimeout().toNanos();
        if (upTo > doneUpTo && (isRested || !waitsForMember())) {
            continuedNanos = now;
            compactTo(upTo).onErrorComplete().subscribe(); // a log that has failed ends the node at its next append
        }
    }

    private Mono<Void> compactTo(long upTo) {
        doneUpTo = upTo;
        return upTo > 0 ? log.compact(node.groupId(), upTo) : Mono.empty();
    }

    private long upTo(Cut cut) {
        SnapshotMetadata newest = cut.newest;
        long keep = newest.getIndex() - node.config().keepEntries();
        // No start ever falls back on the older snapshot of a temporary log. Beyond its own size, a snapshot is cheaper
        // to send.
        long unneeded = isTemporary ? tail.cut(cut.logBytes, newest.getSizeBytes()) : cut.older;
        long needed = keepsOthersFiles() ? newest.getIndex() : Math.min(unneeded, keep);
        long held = holds.compactTo(cut.logBytes);
        long upTo = mustMakeRoom() ? newest.getIndex() : Math.min(needed, held);
        upTo = shared.compactTo(upTo, newest.getIndex());
        // Two snapshots lie at least their size apart. That does not hold for a store, whose snapshots are thin.
        long worthless = hasStore ? 0 : Math.min(Math.min(unneeded, keep), upTo);
        return forMembers.limit(upTo, worthless, affordableHold() + (isTemporary ? dueBytes.getAsLong() : 0));
    }

    /** A temporary log is to stay short. */
    private long affordableHold() {
        return isTemporary ? Math.min(dueBytes.getAsLong(), LogHolds.MAX_HELD_BYTES / 2) * 2 : LogHolds.MAX_HELD_BYTES;
    }
}
