package io.reactorraft.internal.node;

import io.reactorraft.Leadership;
import io.reactorraft.Role;
import io.reactorraft.core.RaftRole;
import io.reactorraft.core.RawNode;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.loop.RunLoop;
import io.reactorraft.spi.Metric;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices, in each turn of the loop, that the core has changed its term, role or leader. Shows that to subscribers, and tells those
 * parts of the node that wait for something which a lost leadership takes with it.
 *
 * <p>The winner of an election shows CANDIDATE until the first entry of its own term is applied here, and LEADER then: before that it
 * may not have applied everything that earlier leaders acknowledged (§8). A node that leads, follows and leads again between two turns
 * seems not to have changed its role, so terms are compared, too. A leader without its group's lease shows CANDIDATE as well.
 *
 * <p><b>Threads.</b> Loop only.
 */
final class LeadershipWatch implements RunLoop.Turn {
    private static final Logger LOG = LoggerFactory.getLogger(LeadershipWatch.class);

    private final NodeContext node;
    private final NodeComponents<?, ?> parts;
    private long term;
    private RaftRole role = RaftRole.FOLLOWER;
    private String leaderId = "";
    private long caughtUpAt;
    private long ledTerm;

    LeadershipWatch(NodeComponents<?, ?> parts) {
        this.node = parts.node();
        this.parts = parts;
    }

    /** Before commands are appended and reads confirmed: subscribers hear of leadership before they hear what it brings. */
    @Override
    public boolean take(RawNode core) {
        if (core.role() == RaftRole.PRE_CANDIDATE) {
            parts.handover().standsForElection();
        }
        boolean isNewTerm = core.term() != term;
        boolean isChanged = isNewTerm || core.role() != role || !core.leaderId().equals(leaderId);
        boolean isLost = role == RaftRole.LEADER && (isNewTerm || core.role() != RaftRole.LEADER);
        if (isChanged) {
            if (core.role() == RaftRole.LEADER && (role != RaftRole.LEADER || isNewTerm)) {
                caughtUpAt = core.lastIndex(); // the no-op of the own term is at or below it
            }
            record(core);
            term = core.term();
            role = core.role();
            leaderId = core.leaderId();
        }
        Role shown = parts.leadership().latest().role();
        boolean hasOtherVote =
                core.role() == RaftRole.FOLLOWER && parts.configurations().selfIsLearner() != (shown == Role.LEARNER);
        node.lease().leads(role == RaftRole.LEADER ? term : 0);
        node.lease().elected(role == RaftRole.LEADER && core.appliedIndex() >= caughtUpAt ? term : 0);
        boolean hasLostLease = shown == Role.LEADER && !node.lease().holds(term);
        if (isChanged || hasOtherVote || hasLostLease || shown == Role.CANDIDATE) {
            parts.leadership().publish(leadership(core));
        }
        if (isLost) {
            parts.proposals().leadershipLost(core.role() == RaftRole.LEADER ? core.term() : Long.MAX_VALUE);
        }
        return false;
    }

    private void record(RawNode core) {
        if (!core.leaderId().isEmpty() && core.term() != ledTerm) { // a term has one leader
            ledTerm = core.term();
            node.record(Metric.LEADER_CHANGES, 1);
        }
        LOG.info(
                "{} is {} in term {}, leader: {}",
                node.settings().logPrefix(),
                core.role().name().toLowerCase(Locale.ROOT),
                core.term(),
                core.leaderId().isEmpty() ? "none" : core.leaderId());
    }

    private Leadership leadership(RawNode core) {
        Role shown = switch (core.role()) {
            case LEADER -> core.appliedIndex() >= caughtUpAt && node.lease().holds(term) ? Role.LEADER : Role.CANDIDATE;
            case CANDIDATE, PRE_CANDIDATE -> Role.CANDIDATE;
            case FOLLOWER -> parts.configurations().selfIsLearner() ? Role.LEARNER : Role.FOLLOWER;
        };
        boolean isUndecided = core.leaderId().isEmpty() || shown == Role.CANDIDATE;
        return new Leadership(node.groupId(), core.term(), shown, isUndecided ? null : core.leaderId());
    }
}
