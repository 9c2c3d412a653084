package io.reactorraft.core;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import io.reactorraft.quorum.Tally;
import java.util.stream.Stream;

/** The role of a node that asks for votes, once (§5.2). Each further round is a new candidate, with an empty tally. */
final class Candidate implements RoleState {

    /** Tells voters that the leader itself wants this election. Members of all releases compare these bytes. */
    static final ByteString WANTED_BY_LEADER = ByteString.copyFromUtf8("CampaignTransfer");

    /** A candidate that has asked to go on alone waits for so many further timeouts. The answer counts only in its present term. */
    static final int TIMEOUTS_FOR_A_TIE = 3;

    /** The kind of election in which a candidate asks for votes. */
    enum Round {
        /** Whether it would get votes in the next term. The question changes nobody's term or vote (thesis §9.6). */
        PRE_VOTE,
        /** For votes in a new term. */
        ELECTION,
        /** For votes in a new term, as the successor that the leader has chosen (thesis §3.10). */
        SUCCESSION;

        static Round first(CoreConfig config) {
            return config.preVote ? PRE_VOTE : ELECTION;
        }
    }

    private int timeouts;

    private final RoleContext context;
    private final NodeState node;
    private final RaftLog log;
    private final Round round;
    private final Countdown timer;
    private final Tally tally = new Tally();

    /** A pre-vote goes on with the timer of the role before it. */
    private Candidate(RoleContext context, Round round, RoleState before) {
        this.context = context;
        this.node = context.node();
        this.log = context.log();
        this.round = round;
        this.timer = round == Round.PRE_VOTE ? before.timer() : context.newElectionTimer();
    }

    /** A new candidate if this node may stand now, and otherwise the role that it has. */
    static RoleState ifFit(RoleState role, RoleContext context, Round round) {
        // A committed change that is not applied yet may have taken the vote from members whom this node would count.
        boolean isFit = isEligible(context) && context.log().isConfiguredUpToCommit();
        return isFit ? new Candidate(context, round, role) : role;
    }

    /** The timer of a node that is not eligible stays expired, so the node campaigns as soon as it is eligible. */
    static RoleState afterTimeoutOf(RoleState role, RoleContext context) {
        if (isEligible(context)) {
            role.timer().restart();
        }
        return ifFit(role, context, Round.first(context.config()));
    }

    private static boolean isEligible(RoleContext context) {
        return context.node().mayLead() && !context.log().hasPendingSnapshot();
    }

    @Override
    public void begin() {
        context.promises().campaign(round == Round.SUCCESSION);
        Outbox outbox = context.outbox();
        long term = node.term() + 1;
        if (isPreVote()) {
            requests(MessageType.MSG_PRE_VOTE, term).forEach(outbox::send);
        } else {
            node.enterTerm(term);
            node.voteFor(node.id());
            // If a request left first, a crash could take the term and the end of the log,
            // and the votes would still elect this node.
            requests(MessageType.MSG_VOTE, term).forEach(outbox::sendOnceDurable);
        }
        if (node.configuration().votes(node.id())) {
            // The node's own vote counts like any other vote: once it is on the disk.
            outbox.sendOnceDurable(outbox.draft(answerType(), node.id()).setTerm(term));
        }
    }

    private Stream<Message.Builder> requests(MessageType type, long term) {
        return node.configuration().voters().stream()
                .filter(voter -> !node.isSelf(voter))
                .map(voter -> context.outbox()
                        .draft(type, voter)
                        .setTerm(term)
                        .setIndex(log.lastIndex())
                        .setLogTerm(log.lastTerm())
                        .setContext(round == Round.SUCCESSION ? WANTED_BY_LEADER : ByteString.EMPTY));
    }

    /** Takes a voter's answer, which may be to an earlier round. Returns the next role, which may be this one. */
    RoleState hear(Message answer) {
        boolean isCurrent = answer.getTerm() >= node.term();
        if (isCurrent && answer.getType() != answerType()) {
            return this;
        }
        if (answer.getReject() && learnsOfCommit(answer)) {
            // The newly committed entries may change who votes, and whether this node may stand.
            return new Follower(context);
        }
        if (!isCurrent || !node.configuration().has(answer.getFrom()) || isOfAnotherHistory(answer)) {
            return this;
        }
        context.promises().await(answer);
        tally.count(answer.getFrom(), !answer.getReject());
        return verdict();
    }

    /** The role that the answers so far give this node, which may be this one. */
    RoleState verdict() {
        return switch (tally.verdict(node.quorum())) {
            case OPEN -> this;
            case LOST -> new Follower(context);
            case WON -> isPreVote() ? new Candidate(context, Round.ELECTION, this) : new Leader(context);
        };
    }

    /**
     * Takes over the voter's commit index, if this log has the same entry there. Members that have left know of changes whose commit the
     * remaining members may have missed. Those changes made the remaining members a quorum, and the members that left do not stand any more.
     */
    private boolean learnsOfCommit(Message refusal) {
        long known = refusal.getKnownCommit();
        context.histories().compare(refusal);
        if (known <= log.commit() || !log.matches(known, refusal.getKnownCommitTerm(), refusal.getMark())) {
            return false;
        }
        log.commitTo(known);
        return true;
    }

    /**
     * Returns whether the voter has committed an entry that this candidate lacks. Such a vote is ignored.
     *
     * <p>This candidate could win only after a disk has lost data. But the vote alone does not prove such a loss, since
     * it also occurs in the case of the paper's figure 8. The answer names the last entry that the voter has judged,
     * because this node's log may have changed since the request.
     */
    private boolean isOfAnotherHistory(Message answer) {
        context.histories().compare(answer);
        return !answer.getReject()
                && answer.getKnownCommit() > 0
                && answer.getIndex() == log.lastIndex()
                && answer.getLogTerm() == log.lastTerm()
                && log.lacks(answer.getKnownCommit(), answer.getKnownCommitTerm(), answer.getMark());
    }

    private boolean isPreVote() {
        return round == Round.PRE_VOTE;
    }

    private MessageType answerType() {
        return isPreVote() ? MessageType.MSG_PRE_VOTE_RESPONSE : MessageType.MSG_VOTE_RESPONSE;
    }

    @Override
    public RaftRole name() {
        return isPreVote() ? RaftRole.PRE_CANDIDATE : RaftRole.CANDIDATE;
    }

    @Override
    public String leaderId() {
        return NodeState.NOBODY;
    }

    @Override
    public Countdown timer() {
        return timer;
    }

    @Override
    public RoleState timedOut() {
        if (!isPreVote() && node.hasAskedToGoAlone() && ++timeouts <= TIMEOUTS_FOR_A_TIE) {
            timer.restart();
            return this;
        }
        return afterTimeoutOf(this, context);
    }

    @Override
    public boolean knowsOfFreshLeader() {
        return false;
    }

    @Override
    public int restTicks() {
        return 1;
    }

    @Override
    public StepOutcome propose(Message proposal) {
        return StepOutcome.PROPOSAL_DROPPED;
    }

    @Override
    public StepOutcome read(Message request) {
        return StepOutcome.PROPOSAL_DROPPED;
    }

    @Override
    public void handOver(Message request) {
        // There is no leader to ask.
    }
}
