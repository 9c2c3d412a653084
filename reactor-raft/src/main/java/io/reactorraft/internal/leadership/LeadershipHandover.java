package io.reactorraft.internal.leadership;

import io.reactorraft.Alarm;
import io.reactorraft.RaftException;
import io.reactorraft.core.RaftRole;
import io.reactorraft.core.RawNode;
import io.reactorraft.core.Status;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.proto.Fitness;
import io.reactorraft.spi.Metric;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when this leader hands leadership over, and to which voter (thesis §3.10). A leader hands over
 *
 * <ul>
 *   <li>because it is not fit to lead ({@link StallDetector}), as decided here once a tick;
 *   <li>because it has won an election with a state that is far behind, and a voter's state is not;
 *   <li>because it cannot commit its first entry, and another voter may reach the voters that it does not reach;
 *   <li>because it has lost its vote. If all voters are new, none could take over before;
 *   <li>because its node stops, or a follower's disk has lost entries: {@link #toAnyVoter};
 *   <li>because somebody names the next leader, or it is to lose its own vote ({@code NextMembershipStep}), or for a priority
 *       ({@link PreferredLeader}): {@link #to}.
 * </ul>
 *
 * <p>{@link Successors} knows which members could take over.
 *
 * <p><b>Threads.</b> Loop only.
 */
public final class LeadershipHandover {
    private static final Logger LOG = LoggerFactory.getLogger(LeadershipHandover.class);

    /** The pause between handovers if the state machine is at fault. It may fail on all members alike, and leadership would run in circles. */
    static final long BETWEEN_HANDOVERS_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Handovers that a leader with a stalled disk tries. Then it falls silent, so that the others elect a leader. */
    static final int MAX_HANDOVERS = 2;

    private final NodeContext node;
    private final MemberDirectory members;
    private final StallDetector health;
    private final HandoverDrains drains;
    private final Successors successors;
    private final FirstElection firstElection;
    private final List<String> triedSuccessors = new ArrayList<>(); // to whom leadership was handed, the latest last
    private Consumer<RawNode> lastEntries = core -> {};
    private List<Alarm> warnedOf = List.of();
    private @Nullable Long handedOverNanos;
    private @Nullable Long triedNanos;
    private @Nullable Long gaveWayNanos;
    private long gaveWayIndex;
    private int handoversWhileStalled;
    private boolean silent;
    private @Nullable String nominee;
    private long nomineeTerm;
    private long nominatedNanos;
    private long nominatedIndex;

    public LeadershipHandover(NodeContext node, MemberDirectory members, StallDetector health) {
        this.node = node;
        this.members = members;
        this.health = health;
        this.drains = new HandoverDrains(node);
        this.successors = new Successors(node, members, health);
        this.firstElection = new FirstElection(node, members, health);
    }

    /** Any thread. */
    public Successors successors() {
        return successors;
    }

    /** Decides who leads first, so that no handover is needed. */
    public FirstElection firstElection() {
        return firstElection;
    }

    /** Any thread. */
    public StallDetector health() {
        return health;
    }

    /** What a planned handover waits for. Any thread. */
    public HandoverDrains drains() {
        return drains;
    }

    /** Once a tick: an unfit leader hands over, or falls silent if nobody can take over. */
    public void tick(RawNode core) {
        successors.tick(core);
        if (!health.isDiskStalled()) {
            handoversWhileStalled = 0;
        }
        boolean leads = core.role() == RaftRole.LEADER;
        if (leads && isDue(node.nanoTime(), () -> hasSuccessor(core))) {
            if (!health.alarms().equals(warnedOf)) {
                warnedOf = health.alarms();
                LOG.warn(
                        "{} hands leadership over if it can: {}",
                        node.settings().logPrefix(),
                        warnedOf);
            }
            toAnyVoter(core);
        }
        // The pause after a handover to another halted member must not keep a voter waiting that has become fit since.
        if (leads && health.fitness() == Fitness.HALTED && hasFitVoter(core) && mayTryAgain(node.nanoTime())) {
            toAnyVoter(core);
        }
        if (leads && core.isLearner() && mayTryAgain(node.nanoTime())) {
            toAnyVoter(core);
        }
        if (leads && successors.isThisLeaderBehind() && health.isFitToLead()) {
            makeWay(core);
        }
        if (leads && successors.hasCommittedNothing(core) && lacksWritingMajority(core)) {
            tryAnotherLeader(core);
        }
        // A successor may need entries that can only be read from the disk that hangs. Others hold them, too, and elect
        // one of their own.
        boolean inVain = leads && handoversWhileStalled > MAX_HANDOVERS;
        silent = inVain && (silent || areOthersEnough(core));
    }

    /** A state machine that is at fault is no reason to hand over to a member that has yet to catch up. A disk is. */
    private boolean hasSuccessor(RawNode core) {
        return otherVoters(core)
                .filter(LeadershipHandover::isActive)
                .map(voter -> successors.obstacle(core, voter.getKey(), voter.getValue()))
                .anyMatch(obstacle -> !health.mayCampaign()
                        || (obstacle != SuccessorObstacle.RESTORES && obstacle != SuccessorObstacle.BEHIND));
    }

    /** A voter counts only once it has applied more than this leader could. Until then it may halt at the same entry. */
    private boolean hasFitVoter(RawNode core) {
        return !core.isTransferring()
                && otherVoters(core)
                        .anyMatch(voter -> successors.hasApplied(core, voter.getKey(), health.appliedIndex() + 1)
                                && successors.obstacle(core, voter.getKey(), voter.getValue()) == null);
    }

    /** This leader serves nobody until its state has caught up, and a voter could serve at once. */
    private void makeWay(RawNode core) {
        otherVoters(core)
                .filter(voter -> successors.hasReachedThisTerm(core, voter.getKey()))
                .filter(voter -> successors.obstacle(core, voter.getKey(), voter.getValue()) == null)
                .max(successors.byMerit(core))
                .filter(voter -> mayTryAgain(node.nanoTime()))
                .ifPresent(voter -> {
                    LOG.info(
                            "{} hands leadership to {}, because its own state has yet to catch up",
                            node.settings().logPrefix(),
                            voter.getKey());
                    transfer(core, voter.getKey());
                });
    }

    /**
     * Whether too few voters take this leader's entries, and one of the others does not answer. A voter with a full disk still answers
     * heartbeats. So the leader keeps its quorum, and its followers refuse to elect a leader that would reach more voters.
     */
    private boolean lacksWritingMajority(RawNode core) {
        List<SuccessorObstacle> lacking = otherVoters(core)
                .<SuccessorObstacle>mapMulti((voter, found) -> {
                    SuccessorObstacle obstacle = successors.obstacle(core, voter.getKey(), voter.getValue());
                    if (obstacle != null && obstacle.stopsAppends()) {
                        found.accept(obstacle);
                    }
                })
                .toList();
        return lacking.contains(SuccessorObstacle.AWAY)
                && 2L * lacking.size() > otherVoters(core).count();
    }

    /** The silent voters may be down, and then no leader can commit. So a member pauses unless its last attempt has helped. */
    private void tryAnotherLeader(RawNode core) {
        long now = node.nanoTime();
        Long last = gaveWayNanos;
        boolean isAnyFit = otherVoters(core)
                .anyMatch(voter -> successors.obstacle(core, voter.getKey(), voter.getValue()) == null);
        boolean isDue = last == null || now - last >= BETWEEN_HANDOVERS_NANOS || core.commitIndex() >= gaveWayIndex;
        if (isAnyFit && isDue && mayTryAgain(now)) {
            gaveWayNanos = now;
            gaveWayIndex = core.lastIndex();
            LOG.warn(
                    "{} hands leadership over, because too few voters both answer it and can write to their disks",
                    node.settings().logPrefix());
            toAnyVoter(core);
        }
    }

    /** Whether this leader hands over for another reason than a priority, or soon will. */
    boolean isBusy(RawNode core) {
        return core.isTransferring() || nominee(core) != null || health.fitness() != Fitness.FIT;
    }

    /** A transfer stops writes for up to an election timeout. At least another one passes before the next transfer. */
    private boolean mayTryAgain(long nowNanos) {
        Long last = triedNanos;
        if (last != null
                && nowNanos - last < 2 * node.config().electionTimeout().toNanos()) {
            return false;
        }
        triedNanos = nowNanos;
        return true;
    }

    /**
     * Whether an unfit leader should hand over now.
     *
     * @param hasSuccessor whether a voter is there that could take over
     */
    boolean isDue(long nowNanos, BooleanSupplier hasSuccessor) {
        if (health.isFitToLead()) {
            return false;
        }
        long pause = health.mayCampaign()
                ? BETWEEN_HANDOVERS_NANOS
                : node.config().electionTimeout().toNanos();
        Long last = handedOverNanos;
        if ((last != null && nowNanos - last < pause) || !hasSuccessor.getAsBoolean()) {
            return false;
        }
        handedOverNanos = nowNanos;
        handoversWhileStalled += health.isDiskStalled() ? 1 : 0;
        node.record(Metric.HANDOVERS, 1);
        return true;
    }

    /**
     * This node campaigns by itself, because there is no leader: the one to which it handed over is gone. So it hands over
     * again at once. A leader that was handed leadership by another one keeps its pause: the other may be as unfit.
     */
    public void standsForElection() {
        handedOverNanos = null;
    }

    /** Whether this leader sends nothing any more, so that the others elect one of their own. */
    public boolean isSilent() {
        return silent;
    }

    /**
     * Hands leadership to the best voter, if this node leads and there is one. A voter with an {@link SuccessorObstacle} is taken only if all
     * have one. Otherwise voters have their turns: one that was handed leadership before would not, or could not, keep it.
     */
    public void toAnyVoter(RawNode core) {
        if (core.role() != RaftRole.LEADER) {
            return;
        }
        otherVoters(core)
                .max(Comparator.<Map.Entry<String, Status.PeerProgress>, @Nullable SuccessorObstacle>comparing(
                                voter -> successors.obstacle(core, voter.getKey(), voter.getValue()),
                                Comparator.nullsLast(Comparator.reverseOrder()))
                        .thenComparing(voter -> isActive(voter) || successors.hasAnswered(core, voter.getKey()))
                        .thenComparingInt(voter -> -triedSuccessors.indexOf(voter.getKey()))
                        .thenComparing(successors.byMerit(core)))
                .map(Map.Entry::getKey)
                .ifPresent(next -> {
                    triedSuccessors.retainAll(
                            otherVoters(core).map(Map.Entry::getKey).toList());
                    triedSuccessors.remove(next);
                    triedSuccessors.add(next);
                    transfer(core, next);
                });
    }

    /** Sets what this leader appends before it hands over. It can append nothing during the transfer. */
    public void beforeEachTransfer(Consumer<RawNode> work) {
        lastEntries = work;
    }

    /** Comes before a transfer that is begun elsewhere, and before the stop of the only voter. */
    public void appendLastEntries(RawNode core) {
        lastEntries.accept(core);
    }

    private void transfer(RawNode core, String id) {
        appendLastEntries(core);
        core.transferLeadership(id);
    }

    /** Hands leadership to this voter. Answers why that cannot be, or null if it has begun. */
    public @Nullable RaftException to(RawNode core, String id) {
        RaftException objection = objectionTo(core, id);
        if (objection != null) {
            return objection;
        }
        nominee = members.roster().voters().contains(id)
                        || !node.settings().policy().choosesVoters()
                ? null
                : id;
        nomineeTerm = core.term();
        nominatedIndex = core.lastIndex();
        nominatedNanos = node.nanoTime();
        if (nominee == null) {
            transfer(core, id);
        }
        return null;
    }

    /** The learner of a self-managing group that is to get a vote, and then the leadership; null: none, or its time is over. */
    public @Nullable String nominee(RawNode core) {
        boolean isInTime = node.nanoTime() - nominatedNanos
                < 2 * node.config().electionTimeout().toNanos();
        return isInTime && nomineeTerm == core.term() ? nominee : null;
    }

    /** The last index of the log when the {@link #nominee} was named. */
    public long nominatedIndex() {
        return nominatedIndex;
    }

    /** Why leadership cannot be handed to this member; null: it can. */
    @Nullable
    RaftException objectionTo(RawNode core, String id) {
        if (core.role() != RaftRole.LEADER) {
            return new RaftException.NotLeader(node.settings().id() + " does not lead", members.find(core.leaderId()));
        }
        Map<String, Status.PeerProgress> known = core.progress();
        Status.PeerProgress successor = known.get(id);
        if (successor == null) {
            return new RaftException.Rejected(
                    "there is no member '" + id + "'; members: " + String.join(", ", new TreeSet<>(known.keySet())));
        }
        if (successor.learner() && !node.settings().policy().choosesVoters()) {
            return new RaftException.Rejected("'" + id + "' is a learner and cannot lead: promote it first");
        }
        // A transfer stops writes, for an election timeout if it fails, and for longer if it succeeds too early.
        SuccessorObstacle obstacle = id.equals(node.settings().id()) ? null : successors.obstacle(core, id, successor);
        boolean isShared = obstacle == SuccessorObstacle.HALTED && health.fitness() == Fitness.HALTED;
        return obstacle == null || isShared
                ? null
                : new RaftException.Rejected("'" + id + "' cannot take the leadership now: " + obstacle.words());
    }

    private boolean areOthersEnough(RawNode core) {
        long others = otherVoters(core).count();
        return otherVoters(core).filter(LeadershipHandover::isActive).count() > (others + 1) / 2;
    }

    private Stream<Map.Entry<String, Status.PeerProgress>> otherVoters(RawNode core) {
        return core.progress().entrySet().stream()
                .filter(each -> !each.getKey().equals(node.settings().id()))
                .filter(each -> !each.getValue().learner());
    }

    private static boolean isActive(Map.Entry<String, Status.PeerProgress> voter) {
        return voter.getValue().recentActive();
    }
}
