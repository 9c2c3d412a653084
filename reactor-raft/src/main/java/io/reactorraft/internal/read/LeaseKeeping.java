package io.reactorraft.internal.read;

import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.RaftNode;
import io.reactorraft.core.RawNode;
import io.reactorraft.internal.apply.Applier;
import io.reactorraft.internal.apply.EntryApplication;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.GroupSettings;
import io.reactorraft.proto.Payload;
import io.reactorraft.replicated.SharedSettings;
import java.time.Duration;

/**
 * Switches the core's leases on, if the group has decided so ({@link RaftNode#setLeaseReads}). If this node's own
 * configuration says so, they are on from its start.
 *
 * <p>A follower's promise must survive a restart. So a node makes none before its own disk knows that the decision is committed.
 * After a start it stands by a promise of an election timeout, until it has read back all that it knew to be committed and found no such
 * decision. The commit index is written without a sync, and a machine that lost power may be back sooner than a lease ends. So the entries
 * after that index must not switch leases on either.
 *
 * <p><b>Threads.</b> Loop only.
 */
public final class LeaseKeeping {
    private static final long MAX_TAIL_BYTES = 16 << 20;

    private final NodeContext node;
    private final Applier<?, ?> applier;
    private final long committedAtStart;
    private boolean mayHaveForgottenDecision;
    private boolean remembers;
    private boolean hadNoLeases;
    private boolean isWakeAwaited;
    private boolean keeps;
    private boolean hasKept;
    private long decidedBy;

    public LeaseKeeping(NodeContext node, Applier<?, ?> applier, RawNode core) {
        this.node = node;
        this.applier = applier;
        this.committedAtStart = core.commitIndex();
    }

    /** Reads the entries after the commit index. If that fails, or they are too many, the promise stands. Once the loop runs. */
    public void begin(RawNode core) {
        long last = core.lastIndex();
        mayHaveForgottenDecision = last > committedAtStart && !node.config().leaseReads();
        if (mayHaveForgottenDecision) {
            node.services()
                    .log()
                    .read(node.groupId(), committedAtStart + 1, last + 1, MAX_TAIL_BYTES)
                    .filter(tail -> tail.size() == last - committedAtStart
                            && tail.stream().noneMatch(LeaseKeeping::mayAllowLeases))
                    .subscribe(tail -> node.loop().post(this::forgotNothing), unread -> {});
        }
    }

    /** Most settings have nothing to do with leases: every leader's first entry is an empty one. */
    private static boolean mayAllowLeases(Entry entry) {
        Payload payload = EntryApplication.payloadOf(entry);
        try {
            return payload.getKind() == Payload.Kind.SETTING
                    && SharedSettings.AT_FIRST
                            .changedBy(GroupSettings.parseFrom(payload.getBody()))
                            .leaseReads();
        } catch (InvalidProtocolBufferException garbled) {
            return true;
        }
    }

    private void forgotNothing(RawNode core) {
        mayHaveForgottenDecision = false;
        if (hadNoLeases && !hasKept) {
            core.promisedNothing();
        }
    }

    /**
     * Called after entries were applied, and once a tick.
     *
     * @return whether it has just turned out that the group had no leases
     */
    public boolean update(RawNode core) {
        if (node.config().leaseReads()) {
            return false;
        }
        SharedSettings settings = applier.view().settings();
        boolean hadLeases = settings.decided() || settings.leaseReads(); // by a decision, or by all configurations
        boolean free = !remembers && core.appliedIndex() >= committedAtStart && !hadLeases;
        if (free && !mayHaveForgottenDecision) {
            core.promisedNothing();
        }
        hadNoLeases |= free;
        remembers |= free || hadLeases;
        keep(core, settings.decided() && settings.leaseReads());
        return free;
    }

    /** At the end of each turn: a leader that waits for promises is woken when they end, which is sooner than a tick may be. */
    public void wakeAfterPromises(RawNode core) {
        long left = core.awaitedNanos();
        if (left > 0 && !isWakeAwaited) {
            isWakeAwaited = true;
            node.loop().postLater(Duration.ofNanos(Math.min(left, core.promiseNanos())), later -> {
                isWakeAwaited = false;
                node.loop().advanceClock(later);
            });
        }
    }

    private void keep(RawNode core, boolean wanted) {
        if (!wanted) {
            decidedBy = 0;
        } else if (decidedBy == 0) {
            decidedBy = core.commitIndex(); // the decision is applied, so it is not after this
        }
        boolean now = wanted && (keeps || committedOnDisk() >= decidedBy);
        if (now != keeps) {
            keeps = now;
            hasKept = true;
            core.keepLeases(now);
        }
    }

    private long committedOnDisk() {
        return node.services().log().hardState(node.groupId()).getCommit();
    }
}
