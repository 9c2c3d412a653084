package io.reactorraft.internal.leadership;

import io.reactorraft.core.RaftRole;
import io.reactorraft.core.RawNode;
import io.reactorraft.core.Status.PeerProgress;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.proto.Member;
import io.reactorraft.replicated.Roster;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when this leader hands over to a member with a higher priority ({@code RaftNodeBuilder.leaderPriority}). {@link
 * PriorityHandover} carries that out. Voters ignore priorities: a vote by priority could leave the group without a leader.
 *
 * <p>The successor must have been fit without a break for ten election timeouts of this leadership. So a member that keeps restarting
 * never gets the leadership, and whoever was handed the leadership for another reason keeps it for that long.
 *
 * <p><b>Threads.</b> Loop only.
 */
final class PreferredLeader {
    private static final Logger LOG = LoggerFactory.getLogger(PreferredLeader.class);

    static final int PATIENT_TIMEOUTS = 10;

    /** Also with short election timeouts. It outlasts the five seconds by which the starter moves the leadership ahead of a job. */
    static final Duration MIN_DELAY = Duration.ofSeconds(8);

    /** Each failure doubles the pause before the next handover to that member, so often at most. */
    static final int MAX_DOUBLINGS = 6;

    private final NodeContext node;
    private final MemberDirectory members;
    private final LeadershipBroadcaster leadership;
    private final LeadershipHandover handover;
    private final Successors successors;
    private final LeaderWork work;
    private final long patienceNanos;

    /** The groups of a host wait up to half as long again. Hundreds of elections at once would stall a JVM that has just started. */
    private final long staggerNanos;

    private final Map<String, Pause> pauses = new HashMap<>(); // of members, which bounds it
    private @Nullable PriorityHandover attempt;
    private long transferIndex; // where the log ended at the latest transfer

    private record Pause(int failures, long untilNanos) {}

    PreferredLeader(
            NodeContext node,
            MemberDirectory members,
            LeadershipBroadcaster leadership,
            LeadershipHandover handover,
            LeaderWork work) {
        this.node = node;
        this.members = members;
        this.leadership = leadership;
        this.handover = handover;
        this.successors = handover.successors();
        this.work = work;
        this.patienceNanos =
                Math.max(PATIENT_TIMEOUTS * node.config().electionTimeout().toNanos(), MIN_DELAY.toNanos());
        long lot = CampaignOrder.lot(node.groupId(), node.settings().id());
        this.staggerNanos = node.share() == null ? 0 : Math.floorMod(lot, patienceNanos / 2);
    }

    /** Once a tick. Does nothing while no member has a higher priority than this node. */
    void tick(RawNode core) {
        PriorityHandover running = attempt;
        if (running != null) {
            follow(core, running);
            return;
        }
        String successor = best(core);
        if (successor != null) {
            PriorityHandover next = new PriorityHandover(node, leadership, work, successor, core.term());
            attempt = next;
            next.begin(handover.drains(), later -> transfer(later, next));
        }
    }

    /** Whether a handover is under way, or this node leads and a member that is there and could lead has a higher priority. */
    boolean isWanted(RawNode core, List<String> absent) {
        return attempt != null
                || (successors.isAnyPreferred()
                        && core.progress().keySet().stream()
                                .anyMatch(id -> successors.priority(id)
                                                > node.settings().leaderPriority()
                                        && !id.equals(node.settings().id())
                                        && !absent.contains(id)
                                        && mayKeepLeadership(id)));
    }

    private void follow(RawNode core, PriorityHandover running) {
        String successor = running.successor();
        boolean isLost = core.term() != running.term();
        if (running.isTransferring()) {
            // A successor that wins and commits nothing has not taken over.
            boolean hasWon = successor.equals(core.leaderId());
            boolean hasTakenOver = hasWon && core.commitIndex() > transferIndex;
            boolean hasAnotherWon = isLost && !hasWon && !core.leaderId().isEmpty();
            if (hasTakenOver || hasAnotherWon || (running.isOverdue() && !core.isTransferring())) {
                end(core, running, !hasTakenOver);
            }
        } else if (running.isDeclined()) {
            LOG.debug("{} keeps the leadership: the application has declined {}", prefix(), successor);
            pause(successor, failures(successor), patienceNanos);
            end(core, running, false);
        } else if (isLost || !isStillDue(core, successor)) {
            end(core, running, false);
        } else if (running.beginsToWaitLong(patienceNanos)) {
            LOG.info(
                    "{} hands leadership to {} for its priority once the running leader work has ended",
                    prefix(),
                    successor);
        }
    }

    /** The wait for leader work may have been long, so everything is checked again. Returns whether the transfer has begun. */
    private boolean transfer(RawNode core, PriorityHandover due) {
        boolean begins = due.equals(attempt)
                && core.term() == due.term()
                && isStillDue(core, due.successor())
                && handover.to(core, due.successor()) == null;
        if (begins) {
            transferIndex = core.lastIndex();
            LOG.info(
                    "{} hands leadership to {}, whose priority {} is higher than its own, {}",
                    prefix(),
                    due.successor(),
                    successors.priority(due.successor()),
                    node.settings().leaderPriority());
        }
        return begins;
    }

    private void end(RawNode core, PriorityHandover running, boolean hasFailed) {
        String successor = running.successor();
        if (hasFailed) {
            int failures = Math.min(failures(successor) + 1, MAX_DOUBLINGS);
            pause(successor, failures, patienceNanos << failures);
            LOG.warn(
                    "{} has handed leadership to {} for its priority, which has not taken over. The next try is in {} s at the earliest",
                    prefix(),
                    successor,
                    Duration.ofNanos(patienceNanos << failures).toSeconds());
        } else if (running.isTransferring()) {
            pauses.remove(successor);
        }
        attempt = null;
        running.end(core.role() == RaftRole.LEADER
                && core.term() == leadership.latest().term());
    }

    private int failures(String id) {
        Pause pause = pauses.get(id);
        return pause == null ? 0 : pause.failures();
    }

    private void pause(String id, int failures, long nanos) {
        pauses.keySet().retainAll(members.roster().members().keySet());
        pauses.put(id, new Pause(failures, node.nanoTime() + nanos));
    }

    /** The member to hand over to now; null: none. */
    private @Nullable String best(RawNode core) {
        if (!mayHandOver(core)) {
            return null;
        }
        return core.progress().entrySet().stream()
                .filter(each -> isDue(core, each.getKey(), each.getValue()))
                .map(Map.Entry::getKey)
                .max(Comparator.comparingInt(successors::priority).thenComparing(Comparator.reverseOrder()))
                .orElse(null);
    }

    /** A better member does not end the wait: the application may decline that member again and again. */
    private boolean isStillDue(RawNode core, String id) {
        PeerProgress progress = core.progress().get(id);
        return progress != null && mayHandOver(core) && isDue(core, id, progress);
    }

    private boolean mayHandOver(RawNode core) {
        return successors.isAnyPreferred()
                && leadership.latest().leading()
                && !handover.isBusy(core)
                && !handover.health().isCopying();
    }

    private boolean isDue(RawNode core, String id, PeerProgress progress) {
        Pause pause = pauses.get(id);
        return successors.priority(id) > node.settings().leaderPriority()
                && successors.fitForNanos(core, id) >= patienceNanos + staggerNanos
                && (pause == null || node.nanoTime() - pause.untilNanos() >= 0)
                && mayKeepLeadership(id)
                && node.lease().isStoreReachedBy(id)
                && successors.obstacle(core, id, progress) == null;
    }

    private boolean mayKeepLeadership(String id) {
        Roster roster = members.roster();
        Member member = roster.members().get(id);
        return member != null && !roster.isJoint() && node.settings().policy().staysVoter(roster, member);
    }

    private String prefix() {
        return node.settings().logPrefix();
    }
}
