package io.reactorraft.internal.leadership;

import io.reactorraft.core.RaftRole;
import io.reactorraft.core.RawNode;
import io.reactorraft.core.Status.PeerProgress;
import io.reactorraft.core.Status.ProgressState;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.proto.Fitness;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.Standing;
import io.reactorraft.spi.PeerStatus;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Tracks which members are fit to take over the leadership from this node. "Caught up" means the state, and not only
 * the log.
 *
 * <p>Each answer to a heartbeat tells how far its sender has applied the log. A member has caught up if it has applied what this node
 * had applied an election timeout ago. So old knowledge errs on the safe side: a member that has begun to restore a snapshot since its
 * latest answer was behind already. And members that are all slow alike have caught up.
 *
 * <p><b>Threads.</b> Loop only, but for {@link #heard}, {@link #gone} and {@link #awaitNews}.
 */
public final class Successors {

    /** A member that has no more committed entries to apply than this is as good a successor as one that has none. */
    static final long FEW_ENTRIES = 64;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

    private final NodeContext node;
    private final MemberDirectory members;
    private final StallDetector health;
    private final long timeoutNanos;
    private final Map<String, SuccessorReport> reports = new ConcurrentHashMap<>(); // of members, which bounds it
    private volatile long caughtUpIndex;
    private long nextCaughtUpIndex;
    private long markedNanos;
    private long ledTerm;
    private long ledSinceNanos;
    private long ledFromIndex;
    private boolean isAnyPreferred;

    Successors(NodeContext node, MemberDirectory members, StallDetector health) {
        this.node = node;
        this.members = members;
        this.health = health;
        this.timeoutNanos = node.config().electionTimeout().toNanos();
        this.markedNanos = node.nanoTime();
    }

    /** Takes in an answer to a heartbeat. Any thread. */
    public void heard(Message answer) {
        SuccessorReport report = report(answer.getFrom());
        if (report != null) {
            report.answered(answer, caughtUpIndex, node.nanoTime());
        }
    }

    /** The host of this sleeping member was heard, so the member is still fit, and has applied all but the latest writes. */
    public void heardAgain(String id) {
        SuccessorReport report = reports.get(id);
        if (report != null) {
            report.answeredAgain(nextCaughtUpIndex, node.nanoTime());
        }
    }

    /** The member's process, or its node, has ended. Any thread. */
    public void gone(String id) {
        SuccessorReport report = reports.get(id);
        if (report != null) {
            report.gone();
        }
    }

    private @Nullable SuccessorReport report(String id) {
        SuccessorReport known = reports.get(id);
        return known != null || !members.roster().members().containsKey(id)
                ? known
                : reports.computeIfAbsent(id, first -> new SuccessorReport(timeoutNanos));
    }

    /** Takes in the priorities that members have told the transport. */
    public void listen(List<PeerStatus> told) {
        reports.keySet().retainAll(members.roster().members().keySet());
        isAnyPreferred = false;
        for (PeerStatus peer : told) {
            Standing standing = peer.standing();
            SuccessorReport report = standing == null ? null : report(peer.peerId());
            if (standing != null && report != null) {
                report.told(standing, node.nanoTime());
                isAnyPreferred |= standing.getLeaderPriority() > node.settings().leaderPriority();
            }
        }
    }

    /** Once a tick. */
    void tick(RawNode core) {
        long now = node.nanoTime();
        if (now - markedNanos >= timeoutNanos) {
            markedNanos = now;
            caughtUpIndex = nextCaughtUpIndex;
            nextCaughtUpIndex = health.appliedIndex();
        }
        if (core.role() == RaftRole.LEADER && core.term() != ledTerm) {
            ledTerm = core.term();
            ledSinceNanos = now;
            ledFromIndex = core.lastIndex();
        }
    }

    /** Whether a member has a higher priority than this node. */
    boolean isAnyPreferred() {
        return isAnyPreferred;
    }

    /** 0 for a member that has told none. */
    public int priority(String id) {
        SuccessorReport report = reports.get(id);
        return report == null ? 0 : report.priority();
    }

    /** Whether this member's state has not caught up, by its answers to this leader. */
    public boolean isBehind(RawNode core, String id) {
        SuccessorReport report = answerOf(core, id);
        return report != null && report.isBehind(caughtUpIndex);
    }

    /** Why this member could not take over from this leader now; null: nothing speaks against it. */
    @Nullable
    SuccessorObstacle obstacle(RawNode core, String id, PeerProgress progress) {
        return obstacle(core, id, progress, node.peerStatus(id));
    }

    /** The same, for a caller that has asked the transport. */
    public @Nullable SuccessorObstacle obstacle(
            RawNode core, String id, PeerProgress progress, @Nullable PeerStatus contact) {
        SuccessorReport report = answerOf(core, id);
        if (isSilent(core, report, progress) || (contact != null && !contact.reachable())) {
            return SuccessorObstacle.AWAY;
        }
        SuccessorObstacle told = report == null ? null : report.obstacle(caughtUpIndex);
        return told == null && progress.state() == ProgressState.SNAPSHOT ? SuccessorObstacle.BEHIND : told;
    }

    private @Nullable SuccessorReport answerOf(RawNode core, String id) {
        SuccessorReport report = reports.get(id);
        return report != null && report.term() == core.term() ? report : null;
    }

    /** Whether the member has answered this leader within an election timeout. */
    boolean hasAnswered(RawNode core, String id) {
        SuccessorReport report = answerOf(core, id);
        return report != null && !report.isSilent(node.nanoTime());
    }

    /** A new leader has heard from nobody at first, which does not mean that they are away. */
    private boolean isSilent(RawNode core, @Nullable SuccessorReport report, PeerProgress progress) {
        boolean isNew = ledTerm != core.term() || node.nanoTime() - ledSinceNanos <= timeoutNanos;
        if (report == null) {
            return !progress.recentActive() && !isNew;
        }
        return report.isGone() || (!progress.recentActive() && report.isSilent(node.nanoTime()));
    }

    /** For how long the member has been fit without a break, as this leader has seen. */
    long fitForNanos(RawNode core, String id) {
        SuccessorReport report = answerOf(core, id);
        return report == null ? 0 : report.fitForNanos(node.nanoTime());
    }

    /** Whether this leader's state has yet to reach its own term, and is not about to. */
    boolean isThisLeaderBehind() {
        return health.appliedIndex() < ledFromIndex
                && (health.fitness() == Fitness.RESTORES || node.nanoTime() - ledSinceNanos > timeoutNanos);
    }

    /** Whether this leader has yet to commit an entry of its term. Until then it serves no write and no read. */
    boolean hasCommittedNothing(RawNode core) {
        return core.commitIndex() < ledFromIndex;
    }

    /** Whether the member has applied all that this leader found in its log when it won. */
    boolean hasReachedThisTerm(RawNode core, String id) {
        return hasApplied(core, id, ledFromIndex);
    }

    boolean hasApplied(RawNode core, String id, long index) {
        SuccessorReport report = answerOf(core, id);
        return report != null && report.hasApplied(index);
    }

    /**
     * The better successor is the greater: by its priority if it has next to nothing to catch up on, and then by its state. Among equals
     * the group's lot decides, so that a process that stops spreads its leaderships.
     */
    Comparator<Map.Entry<String, PeerProgress>> byMerit(RawNode core) {
        return Comparator.<Map.Entry<String, PeerProgress>>comparingLong(
                        voter -> isLevel(core, voter) ? priority(voter.getKey()) : Long.MIN_VALUE)
                .thenComparingLong(voter -> voter.getValue().match() - unapplied(core, voter.getKey()))
                .thenComparingLong(voter -> CampaignOrder.lot(node.groupId(), voter.getKey()));
    }

    private boolean isLevel(RawNode core, Map.Entry<String, PeerProgress> voter) {
        return unapplied(core, voter.getKey()) <= FEW_ENTRIES
                && voter.getValue().match() + FEW_ENTRIES >= core.commitIndex();
    }

    private long unapplied(RawNode core, String id) {
        SuccessorReport report = answerOf(core, id);
        return report == null ? 0 : report.unapplied();
    }

    /**
     * If the member's latest answer speaks against it, completes with its next answer, or after half an election timeout. The member may
     * have come back or caught up since, and have told its application so. Otherwise completes at once. Any thread.
     */
    Mono<Void> awaitNews(String id) {
        return Mono.defer(() -> {
            SuccessorReport report = reports.get(id);
            if (report == null || !mayBeOutdated(id, report)) {
                return Mono.empty();
            }
            long before = report.answers();
            return Flux.interval(POLL_INTERVAL, node.threads().timers())
                    .onBackpressureDrop()
                    .takeUntil(poll -> report.answers() != before)
                    .take(Duration.ofNanos(timeoutNanos / 2), node.threads().timers())
                    .then();
        });
    }

    private boolean mayBeOutdated(String id, SuccessorReport report) {
        PeerStatus contact = node.peerStatus(id);
        if (report.isGone()) {
            return contact != null && contact.reachable(); // it is back
        }
        return !report.isSilent(node.nanoTime()) && report.obstacle(caughtUpIndex) != null;
    }
}
