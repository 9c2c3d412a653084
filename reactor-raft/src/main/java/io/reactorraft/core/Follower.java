package io.reactorraft.core;

import io.reactorraft.proto.Message;
import java.util.Collection;

/** The role of a node that waits to hear of a leader, and passes requests on to that leader. {@link Following} keeps its log. */
final class Follower implements RoleState {
    private final RoleContext context;
    private final Countdown timer;

    /** The member that was heard to lead this term, whether or not this node can follow it. */
    private String heardLeader = NodeState.NOBODY;

    Follower(RoleContext context) {
        this.context = context;
        this.timer = context.newElectionTimer();
    }

    @Override
    public RaftRole name() {
        return RaftRole.FOLLOWER;
    }

    @Override
    public String leaderId() {
        return context.node().isKeptApart() ? NodeState.NOBODY : heardLeader;
    }

    @Override
    public Countdown timer() {
        return timer;
    }

    void hearOf(String leader) {
        heardLeader = leader;
        timer.restart();
    }

    void forgetLeader() {
        heardLeader = NodeState.NOBODY;
    }

    @Override
    public RoleState timedOut() {
        return Candidate.afterTimeoutOf(this, context);
    }

    @Override
    public boolean knowsOfFreshLeader() {
        return !heardLeader.isEmpty() && timer.elapsed() < context.config().electionTicks;
    }

    @Override
    public int restTicks() {
        boolean hasTime = !leaderId().isEmpty() && timer.left() > context.config().electionTicks / 2;
        return hasTime && context.mayRest() ? context.config().restTicks : 1;
    }

    @Override
    public boolean isAtRest(Collection<String> absent) {
        return !leaderId().isEmpty() && context.mayRest();
    }

    @Override
    public StepOutcome propose(Message proposal) {
        return context.config().proposalForwarding ? forward(proposal, 0) : StepOutcome.PROPOSAL_DROPPED;
    }

    @Override
    public StepOutcome read(Message request) {
        return forward(request, 0);
    }

    @Override
    public void handOver(Message request) {
        forward(request, context.node().term());
    }

    /** The request keeps its {@code from}. With term 0, the leader of any term may take it. */
    private StepOutcome forward(Message request, long term) {
        if (leaderId().isEmpty()) {
            return StepOutcome.PROPOSAL_DROPPED;
        }
        context.outbox()
                .send(request.toBuilder()
                        .setGroupId(context.config().groupId)
                        .setTo(leaderId())
                        .setTerm(term));
        return StepOutcome.TAKEN;
    }
}
