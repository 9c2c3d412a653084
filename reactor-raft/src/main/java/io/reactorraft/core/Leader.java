package io.reactorraft.core;

import io.reactorraft.proto.Entry;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import java.util.Collection;
import java.util.List;

/**
 * The role of the node that has won its term. It owns all that lasts for one leadership: the progress of the followers, the reads that wait,
 * the lease and the handover.
 *
 * <p>An event first changes what the leader knows, and marks the followers that are due an append. Then {@link #dispatch} sends what is due.
 */
final class Leader implements RoleState {
    /** The runtime looks at who was heard after each tick, and a roll call forgets that. So it does not come with the first tick. */
    private static final int TICKS_TO_ROLL_CALL_AFTER_SLEEP = 2;

    final Followers followers;
    final Replication replication;
    final Proposals proposals;
    final LeaderLease lease;
    final Handover handover;
    final LeaderReads reads;
    final StoreGate gate;
    private final RoleContext context;
    private final CoreConfig config;
    private final NodeState node;
    private final RaftLog log;

    /** When it runs out, the leader checks its quorum and gives up a handover. */
    private final Countdown timer;

    private int ticksSinceHeartbeat;

    /** The index up to which the leader's own disk will accept its log, as a follower does. */
    private long ownAcceptance;

    private long lastIndexOfFormerVoters;

    Leader(RoleContext context) {
        this.context = context;
        config = context.config();
        node = context.node();
        log = context.log();
        ownAcceptance = log.lastIndex();
        lastIndexOfFormerVoters = log.lastIndex();
        timer = new Countdown(config.electionTicks);
        followers = new Followers(config, node.configuration(), log.lastIndex());
        lease = new LeaderLease(context.promises(), node, log, followers);
        replication = new Replication(context, followers, lease);
        proposals = new Proposals(context);
        reads = new LeaderReads(context, followers, replication);
        handover = new Handover(context, lease);
        gate = new StoreGate(log, config.hasStore, this::storeChanged);
    }

    /** Entries of earlier terms can be committed only together with an entry of this term, so the leader appends one at once (§8). */
    @Override
    public void begin() {
        node.keepApart(false); // A node that was elected has the history of its voters.
        proposals.appendFirstEntry();
        followers.markAllDue();
        dispatch();
    }

    @Override
    public RaftRole name() {
        return RaftRole.LEADER;
    }

    @Override
    public String leaderId() {
        return node.id();
    }

    @Override
    public boolean knowsOfFreshLeader() {
        return true;
    }

    // ------------------------------------------------------------------------------------------------------- time

    @Override
    public Countdown timer() {
        return timer;
    }

    /** A leader that no majority has answered for an election timeout can serve nobody, and makes way (thesis §6.2). */
    @Override
    public RoleState timedOut() {
        if (config.checkQuorum && !followers.takeRollCall(node.quorum())) {
            return new Follower(context);
        }
        timer.restart();
        handover.giveUp();
        endJointPhaseIfDue(); // A handover may have refused this proposal like any other.
        return this;
    }

    void tickHeartbeat() {
        ticksSinceHeartbeat++;
        if (heartbeatTicksLeft() == 0) {
            ticksSinceHeartbeat = 0;
            replication.sendHeartbeats(reads.heartbeatContext());
        }
    }

    int heartbeatTicksLeft() {
        int interval = isAtRest(List.of()) ? Math.max(config.heartbeatTicks, config.restTicks) : config.heartbeatTicks;
        return Math.max(0, interval - ticksSinceHeartbeat);
    }

    @Override
    public int restTicks() {
        return isAtRest(List.of()) ? Math.min(config.restTicks, heartbeatTicksLeft()) : 1;
    }

    @Override
    public boolean isAtRest(Collection<String> absent) {
        return context.mayRest()
                && !handover.isUnderWay()
                && !reads.awaitHeartbeats()
                && followers.areUpToDate(log.lastIndex(), absent)
                && (absent.isEmpty() || node.quorum().agrees(id -> !absent.contains(id)));
    }

    /**
     * All followers count as heard until the leader wakes. Then its first tick sends heartbeats, and a roll call follows at once, since the
     * hosts' heartbeats may be almost an election timeout old. So a leader that hears no majority still steps down within about two timeouts.
     */
    @Override
    public void fallAsleep() {
        followers.forEachPeer(peer -> peer.isHeard = true);
        ticksSinceHeartbeat = Math.max(config.heartbeatTicks, config.restTicks) - 1;
        timer.leave(TICKS_TO_ROLL_CALL_AFTER_SLEEP);
    }

    /** Returns the next role, which is this one if a quorum is left. */
    RoleState withoutAnswersOf(List<String> silent) {
        followers.forEachPeer(peer -> peer.isHeard &= !silent.contains(peer.id));
        boolean hasQuorum = node.quorum().agrees(id -> !silent.contains(id));
        return hasQuorum || !config.checkQuorum ? this : new Follower(context);
    }

    /** The promises that this leader had to wait for are over. */
    void promisesEnded() {
        commit();
        handover.remind();
        dispatch();
    }

    // --------------------------------------------------------------------------------------------------- requests

    @Override
    public StepOutcome propose(Message proposal) {
        return propose(proposal.getEntriesList());
    }

    StepOutcome propose(List<Entry> entries) {
        boolean isOpen = node.configuration().has(node.id()) && !handover.isUnderWay();
        if (!isOpen || !proposals.append(entries)) {
            return StepOutcome.PROPOSAL_DROPPED;
        }
        followers.markAllDue();
        dispatch();
        return StepOutcome.TAKEN;
    }

    @Override
    public StepOutcome read(Message request) {
        return reads.add(request.getFrom(), request.getEntries(0).getData());
    }

    /** A later request replaces an earlier one. A request for the leader itself calls the handover off. */
    @Override
    public void handOver(Message request) {
        String id = request.getFrom();
        if (node.configuration().votes(id) && handover.choose(followers.voter(id))) {
            timer.restart();
        }
        dispatch();
    }

    // ---------------------------------------------------------------------------------------------------- answers

    /** Takes an answer to an append or to a heartbeat of this term. The leader's own disk answers like a follower. */
    StepOutcome hear(Message answer) {
        Progress member = followers.get(answer.getFrom());
        if (member == null) {
            return StepOutcome.TAKEN; // The disk of a removed leader still answers.
        }
        boolean isToHeartbeat = answer.getType() == MessageType.MSG_HEARTBEAT_RESPONSE;
        if (context.histories().lacks(answer)) {
            member.isHeard = false; // A member with another history counts for nothing.
            if (isToHeartbeat) { // Otherwise the two members would answer each other without end.
                replication.showOtherHistory(member, answer.getKnownCommit());
            }
            return StepOutcome.TAKEN;
        }
        if (!isToHeartbeat && !answer.getReject() && answer.getIndex() > log.lastIndex()) {
            return StepOutcome.REFUSED; // No follower can hold more of this term than its leader has.
        }
        member.isHeard = true;
        if (replication.learn(answer, member)) {
            commit();
            handover.advanced(member);
        }
        dispatch();
        if (isToHeartbeat) {
            reads.heartbeatAnswered(member, answer.getContext());
            lease.heartbeatAnswered(member, answer.getHeartbeatRound());
        }
        return StepOutcome.TAKEN;
    }

    private void dispatch() {
        if (ownAcceptance < log.lastIndex()) {
            ownAcceptance = log.lastIndex();
            Outbox outbox = context.outbox();
            outbox.sendOnceDurable(
                    outbox.draft(MessageType.MSG_APPEND_RESPONSE, node.id()).setIndex(ownAcceptance));
        }
        replication.sendDueAppends();
        handover.sendIfDue();
    }

    /**
     * Commits what a quorum holds, as far as the {@link StoreGate} allows.
     *
     * <p>Replicas are counted only for an entry of this term. An older entry can be replaced although a majority holds it (§5.4.2, figure 8).
     */
    private void commit() {
        long held = followers.heldBy(node.quorum());
        boolean isNew = held > log.commit() && log.matches(held, node.term());
        long passed = isNew ? gate.pass(held) : 0;
        // While promises last, an earlier leader may still answer reads by its lease.
        if (passed > log.commit() && context.promises().awaitedNanos() == 0) {
            log.commitTo(passed);
            followers.markAllDue();
            if (log.matches(passed, node.term())) {
                reads.releaseEarlyReads();
            }
        }
    }

    private void storeChanged() {
        commit();
        dispatch();
    }

    // ------------------------------------------------------------------------------------------------- configuration

    /** The state machine has reached the log's applied index. */
    void applied() {
        endJointPhaseIfDue();
        proposals.applied(log.applied());
    }

    /** The new side may decide alone once the entry that began the joint phase is committed (§6). */
    private void endJointPhaseIfDue() {
        if (node.configuration().leaderEndsJointPhase() && proposals.lastChange() <= log.applied()) {
            propose(List.of(SeatChange.END_OF_JOINT_PHASE));
        }
    }

    /** The change is in force now, and {@code before} is the configuration that it has replaced. */
    void configurationChanged(Configuration before, SeatChange change) {
        Configuration now = node.configuration();
        followers.reseat(now, id -> before.keepsThroughout(change, id), log.lastIndex());
        handover.keepIf(now::votes);
        if (!now.decidesLike(before)) {
            lastIndexOfFormerVoters = log.lastIndex();
        }
        // §6 has a leader without a vote step down. Here it stays, because the runtime hands leadership over first.
        if (now.votes(node.id())) {
            replication.markLaggingDue();
            quorumChanged();
        }
    }

    /** A smaller quorum may have agreed already. */
    void quorumChanged() {
        commit();
        dispatch();
        reads.answerConfirmed();
    }

    /** This leader has appended all entries after this index, and has done so while the present voters were in force. */
    long lastIndexOfFormerVoters() {
        return lastIndexOfFormerVoters;
    }
}
