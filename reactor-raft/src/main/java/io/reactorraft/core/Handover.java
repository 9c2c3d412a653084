package io.reactorraft.core;

import io.reactorraft.proto.MessageType;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Hands leadership to a chosen voter (thesis §3.10). The leader takes no proposals meanwhile, so the successor's log catches up. Then the
 * successor is told to stand at once, and wins because no log is ahead of its own.
 */
final class Handover {
    private final RaftLog log;
    private final Outbox outbox;
    private final Promises promises;
    private final LeaderLease lease;
    private final NodeState node;
    private @Nullable Progress successor;

    /** Whether the successor is to be told to stand, if it may by now. Otherwise it was told, or has to come further first. */
    private boolean isDue;

    Handover(RoleContext context, LeaderLease lease) {
        this.node = context.node();
        this.log = context.log();
        this.outbox = context.outbox();
        this.promises = context.promises();
        this.lease = lease;
    }

    String successor() {
        return successor == null ? NodeState.NOBODY : successor.id;
    }

    boolean isUnderWay() {
        return successor != null;
    }

    /** Returns whether a new handover has begun. Choosing the leader itself calls a handover off. */
    boolean choose(Progress voter) {
        if (voter.id.equals(successor())) {
            return false;
        }
        successor = node.isSelf(voter.id) ? null : voter;
        isDue = isUnderWay();
        voter.isDue = isDue && !isLevel(voter);
        return isDue;
    }

    void giveUp() {
        successor = null;
    }

    /** Goes on only with a successor that still has a vote. */
    void keepIf(Predicate<String> votes) {
        if (!votes.test(successor())) {
            giveUp();
        }
    }

    /** This member has accepted entries. */
    void advanced(Progress member) {
        isDue |= member.id.equals(successor());
    }

    void remind() {
        isDue = true;
    }

    /** The successor will wait for no promises, so this leader must have waited for all of them. */
    void sendIfDue() {
        if (isDue && successor != null && isLevel(successor) && promises.awaitedNanos() == 0) {
            outbox.send(outbox.draft(MessageType.MSG_TIMEOUT_NOW, successor.id));
            // The message may arrive after the handover was given up, and overrides all promises even then.
            lease.end();
        }
        isDue = false;
    }

    private boolean isLevel(Progress member) {
        return member.match() == log.lastIndex();
    }
}
