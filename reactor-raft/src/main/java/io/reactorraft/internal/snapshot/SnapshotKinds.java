package io.reactorraft.internal.snapshot;

import io.reactorraft.core.RaftRole;
import io.reactorraft.core.RawNode;
import io.reactorraft.internal.context.NodeContext;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this node's snapshots are full or thin. Those of a {@code DiskStateMachine} are thin, but for two cases. In both, the
 * node takes snapshots and keeps its log as any other node does.
 *
 * <ul>
 *   <li>A follower has needed a snapshot, and has not caught up yet. Thin snapshots come often, and would delete the entries that the
 *       follower needs next, so that it would need another snapshot.
 *   <li>Somebody has asked for a snapshot lately, and may be about to restart the node with an ordinary state machine.
 * </ul>
 *
 * <p><b>Threads.</b> {@link #tick} on the loop's thread; everything else on any.
 */
final class SnapshotKinds {
    /** For so long after {@code RaftNode.snapshot()}, the latest snapshot is a full one. */
    static final Duration FULL_AFTER_REQUEST = Duration.ofMinutes(10);

    /** Election timeouts for which no follower may have been behind. In each of them, a living follower is heard of. */
    private static final int CALM_TIMEOUTS = 3;

    private final NodeContext node;
    private final boolean hasStore;
    private final SnapshotTransfers transfers;
    private final SnapshotAttempts full;
    private final SnapshotAttempts thin;
    private volatile @Nullable Long askedNanos;
    private volatile boolean isNeeded;
    private long neededNanos;
    private long aim; // was applied one or two election timeouts ago: a follower that has it keeps up
    private long nextAim;
    private long aimedNanos;

    SnapshotKinds(NodeContext node, boolean hasStore, SnapshotTransfers transfers) {
        this.node = node;
        this.hasStore = hasStore;
        this.transfers = transfers;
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

    /** {@code isWanted}: the core has no snapshot that it could send to a follower who needs one. */
    void tick(RawNode core, boolean isWanted, long applied) {
        if (!hasStore) {
            return;
        }
        long now = node.nanoTime();
        long timeout = node.config().electionTimeout().toNanos();
        if (!isNeeded || now - aimedNanos >= timeout) {
            aim = isNeeded ? nextAim : applied;
            nextAim = applied;
            aimedNanos = now;
        }
        boolean leads = core.role() == RaftRole.LEADER;
        if (isWanted || transfers.oldestOutgoing() != null || (leads && isNeeded && isAnyBehind(core))) {
            isNeeded = true;
            neededNanos = now;
        } else if (!leads || now - neededNanos > CALM_TIMEOUTS * timeout) {
            isNeeded = false;
        }
        if (!keepsFull()) {
            full.forgetFailures();
        }
    }

    private boolean isAnyBehind(RawNode core) {
        return core.progress().values().stream().anyMatch(each -> each.recentActive() && each.match() < aim);
    }
}
