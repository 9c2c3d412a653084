package io.reactorraft.internal.snapshot;

import io.reactorraft.internal.context.NodeContext;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this node's snapshots are full or thin. Those of a {@code DiskStateMachine} are thin, but for two cases.
 *
 * <ul>
 *   <li>A follower gets a file, because a stream of the store took too much room.
 *   <li>Somebody has asked for a snapshot lately, and may be about to restart the node with an ordinary state machine.
 * </ul>
 *
 * <p><b>Threads.</b> {@link #tick} on the loop's thread; everything else on any.
 */
final class FullOrThinSnapshot {
    /** For so long after {@code RaftNode.snapshot()}, the latest snapshot is a full one. */
    static final Duration FULL_AFTER_REQUEST = Duration.ofMinutes(10);

    private final NodeContext node;
    private final boolean hasStore;
    private final SnapshotAttempts full;
    private final SnapshotAttempts thin;
    private volatile @Nullable Long askedNanos;
    private volatile boolean isNeeded;

    FullOrThinSnapshot(NodeContext node, boolean hasStore) {
        this.node = node;
        this.hasStore = hasStore;
        String logGrows = "takes no snapshots, so its log grows until the disk is full";
        String noCopy = "takes no full snapshots, so it cannot bring a follower up to date that needs one";
        this.full = new SnapshotAttempts(node.config(), hasStore ? noCopy : logGrows);
        this.thin = new SnapshotAttempts(node.config(), logGrows);
    }

    /** Full and thin snapshots fail for different reasons, so each kind has its own pauses and its own alarm. */
    SnapshotAttempts attempts(boolean isFull) {
        return isFull ? full : thin;
    }

    /** Whether the next snapshot that is due is a full one. The log must shrink even if there is no room for a copy of the store. */
    boolean isNextFull() {
        return !hasStore || (keepsFull() && !full.hasFailed());
    }

    /** Whether a full snapshot is of use. */
    boolean keepsFull() {
        Long asked = askedNanos;
        return !hasStore || isNeeded || (asked != null && node.nanoTime() - asked < FULL_AFTER_REQUEST.toNanos());
    }

    /** Somebody asks for a snapshot, or has just got it. */
    void asked() {
        askedNanos = node.nanoTime();
    }

    /** Once a tick. Answers whether a full snapshot that was begun for a follower has just lost its use. */
    boolean tick(boolean isFileNeeded) {
        boolean wasNeeded = isNeeded;
        isNeeded = isFileNeeded;
        if (keepsFull()) {
            return false;
        }
        full.forgetFailures();
        return wasNeeded;
    }
}
