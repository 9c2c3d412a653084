package io.reactorraft.core;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import io.reactorraft.quorum.VoteResult;

/** Votes: asking for them, giving them, counting them (§5.2, §5.4.1, thesis §9.6). It decides no role. */
final class Balloting {

    /** Why a node campaigns. */
    enum Campaign {
        /** To find out whether it could win; changes nobody's term (thesis §9.6). */
        PRE_ELECTION,
        /** To win a new term. */
        ELECTION,
        /** To win a new term because its leader told it to (thesis §3.10). */
        TRANSFER
    }

    /** The context of a vote request that the leader itself has asked for. */
    private static final ByteString TRANSFER_CONTEXT = ByteString.copyFromUtf8("CampaignTransfer");

    private final CoreConfig config;
    private final NodeState node;
    private final RaftLog log;
    private final ProgressTracker tracker;
    private final Ticks ticks;
    private final Promises promises;
    private final Outbox outbox;
    private final OtherHistories histories;

    Balloting(CoreConfig config, RaftCore core) {
        this.config = config;
        node = core.node;
        log = core.log;
        tracker = core.tracker;
        ticks = core.ticks;
        promises = core.promises;
        outbox = core.outbox;
        histories = core.histories;
    }

    /** Asks every voter, in either half of the configuration, for its vote in {@code term}. */
    void requestVotes(Campaign campaign, long term) {
        boolean pre = campaign == Campaign.PRE_ELECTION;
        promises.campaign(campaign == Campaign.TRANSFER);
        long lastIndex = log.lastIndex();
        long lastTerm = log.lastTerm();
        for (String voter : tracker.configuration().voters().ids()) {
            Message.Builder message = Message.newBuilder().setTo(voter).setTerm(term);
            if (node.isSelf(voter)) {
                // Its own vote counts once it is durable, like anybody's.
                outbox.sendWithTerm(message.setType(responseType(pre)));
                continue;
            }
            message.setType(pre ? MessageType.MSG_PRE_VOTE : MessageType.MSG_VOTE)
                    .setIndex(lastIndex)
                    .setLogTerm(lastTerm)
                    .setAwaitsPromises(true);
            if (campaign == Campaign.TRANSFER) {
                message.setContext(TRANSFER_CONTEXT);
            }
            if (pre) {
                outbox.sendWithTerm(message);
            } else {
                // Or a crash could take the term and the end of the log from this node, and the answers would elect it
                // all the same.
                outbox.sendOnceDurable(message);
            }
        }
    }

    /**
     * Takes over what a voter knows to be committed, if the same entry is here. Members that have left know of changes whose
     * commit the rest may have missed, and which made the rest a quorum; but they do not campaign any more.
     *
     * @return whether there was something to learn
     */
    boolean learnsFrom(Message refusal) {
        long known = refusal.getKnownCommit();
        histories.compare(refusal);
        if (known <= log.commit() || !log.matches(known, refusal.getKnownCommitTerm(), refusal.getMark())) {
            return false;
        }
        log.commitTo(known);
        return true;
    }

    /**
     * Whether a vote was given by a member that has committed what this candidate lacks: it does not count. While disks forget nothing,
     * such a candidate could not win anyway, and the vote proves nothing: it may be that of figure 8. The answer names the end of the log
     * that it is about, since this one may have changed.
     */
    boolean isOfAnotherHistory(Message answer) {
        histories.compare(answer);
        return !answer.getReject()
                && answer.getKnownCommit() > 0
                && answer.getIndex() == log.lastIndex()
                && answer.getLogTerm() == log.lastTerm()
                && log.lacks(answer.getKnownCommit(), answer.getKnownCommitTerm(), answer.getMark());
    }

    /** Counts an answer; what the election has come to. */
    VoteResult poll(String from, boolean granted) {
        return tracker.recordVote(from, granted);
    }

    /**
     * "If a server receives a RequestVote request within the minimum election timeout of hearing from a current leader,
     * it does not update its term or grant its vote" (§6), unless that leader wants it so.
     */
    boolean isDisruptive(Message request) {
        boolean leaderHeard =
                config.checkQuorum && (node.hasLeader() || node.refusesLeader()) && !ticks.isElectionTimeoutOver();
        return (leaderHeard && !isWantedByLeader(request)) || breaksPromise(request);
    }

    /** Candidates of releases 0.1 and 0.2 would not wait for a promise, so they get no vote while it lasts. */
    private boolean breaksPromise(Message request) {
        boolean isTold = request.getAwaitsPromises() && !promises.isInDoubt();
        return promises.ownNanos() > 0 && !isTold && !isWantedByLeader(request);
    }

    private static boolean isWantedByLeader(Message request) {
        return request.getContext().equals(TRANSFER_CONTEXT);
    }

    /** Answers a request for a vote or a pre-vote whose term is not below our own. */
    void answer(Message request) {
        boolean pre = request.getType() == MessageType.MSG_PRE_VOTE;
        if (mayVoteFor(request) && log.isUpToDate(request.getIndex(), request.getLogTerm())) {
            // The answer is about the term that was asked about: a pre-vote's lies ahead of our own.
            Message.Builder vote =
                    answerTo(request, pre).setTerm(request.getTerm()).setPromiseNanos(pre ? 0 : promises.ownNanos());
            histories.tell(vote).setIndex(request.getIndex()).setLogTerm(request.getLogTerm());
            outbox.sendWithTerm(vote);
            if (!pre) {
                ticks.restartElection();
                node.vote(request.getFrom());
            }
        } else if (node.term() > 0) {
            refuse(request, pre);
        }
        // Else this node has seen no term yet and has none to refuse in. The asker's own timeout is answer enough.
    }

    /**
     * Refuses a pre-vote of a past term. Silence would not do: a candidate with a higher term and an older log, from
     * before pre-votes were used, would never learn of ours.
     */
    void refuseStale(Message request) {
        refuse(request, true);
    }

    private void refuse(Message request, boolean pre) {
        Message.Builder refusal = answerTo(request, pre).setTerm(node.term()).setReject(true);
        outbox.sendWithTerm(histories.tell(refusal));
    }

    private boolean mayVoteFor(Message request) {
        // "Each server will vote for at most one candidate in a given term, on a first-come-first-served basis" (§5.2);
        // saying it twice to the same one is the same vote.
        return node.vote().equals(request.getFrom())
                || (node.vote().isEmpty() && !node.hasLeader() && !breaksPromise(request))
                // A pre-vote binds nobody, so it may be given for a term to come.
                || (request.getType() == MessageType.MSG_PRE_VOTE && request.getTerm() > node.term());
    }

    private static Message.Builder answerTo(Message request, boolean pre) {
        return Message.newBuilder().setTo(request.getFrom()).setType(responseType(pre));
    }

    private static MessageType responseType(boolean pre) {
        return pre ? MessageType.MSG_PRE_VOTE_RESPONSE : MessageType.MSG_VOTE_RESPONSE;
    }
}
