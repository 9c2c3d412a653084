package io.reactorraft.core;

import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;

/**
 * Answers requests for votes and pre-votes, whatever the node's role and seat are. A learner votes too, since it may
 * have been promoted without knowing it yet.
 */
final class Voting {
    private final CoreConfig config;
    private final NodeState node;
    private final RaftLog log;
    private final Outbox outbox;
    private final Promises promises;
    private final OtherHistories histories;

    Voting(RoleContext context) {
        config = context.config();
        node = context.node();
        log = context.log();
        outbox = context.outbox();
        promises = context.promises();
        histories = context.histories();
    }

    /**
     * Whether the request is ignored together with its term, because it would depose a leader that still works (thesis §4.2.3). A fresh leader
     * is protected only with check-quorum, which makes a leader without a majority step down.
     */
    boolean wouldDisrupt(Message request, RoleState role) {
        boolean protectsLeader = config.checkQuorum && role.knowsOfFreshLeader() && !isWantedByLeader(request);
        return request.getTerm() > node.term() && (protectsLeader || mustWithholdVote(request));
    }

    /** Answers a request for a vote in the current term. */
    void answerVote(Message request, RoleState role) {
        if (isFreeFor(request, role) && hasAllEntries(request)) {
            node.voteFor(request.getFrom());
            role.timer().restart();
            grant(request, MessageType.MSG_VOTE_RESPONSE, promises.ownNanos());
        } else {
            refuse(request, MessageType.MSG_VOTE_RESPONSE);
        }
    }

    /**
     * Answers a request for a pre-vote about any term. This node has given no vote in a term to come. A request about a past term gets a
     * refusal and not silence, or its sender might never learn of the current term. Only a node without a term
     * cannot refuse, since no member takes an answer of term 0.
     */
    void answerPreVote(Message request, RoleState role) {
        boolean isFree =
                request.getTerm() > node.term() || (request.getTerm() == node.term() && isFreeFor(request, role));
        if (isFree && hasAllEntries(request)) {
            grant(request, MessageType.MSG_PRE_VOTE_RESPONSE, 0);
        } else if (node.term() > 0) {
            refuse(request, MessageType.MSG_PRE_VOTE_RESPONSE);
        }
    }

    /** A node has one vote in a term, and repeats it to the same candidate (§5.2). A term that has a leader needs no vote. */
    private boolean isFreeFor(Message request, RoleState role) {
        boolean isUndecided = node.vote().isEmpty() && role.leaderId().isEmpty();
        return node.vote().equals(request.getFrom()) || (isUndecided && !mustWithholdVote(request));
    }

    /** Only a candidate whose log may hold all committed entries can lead (§5.4.1). */
    private boolean hasAllEntries(Message request) {
        return log.isUpToDate(request.getIndex(), request.getLogTerm());
    }

    /** See {@link Promises#isInDoubt}. The successor in a handover waits for no promise, so a vote cannot hold it up. */
    private boolean mustWithholdVote(Message request) {
        return promises.ownNanos() > 0 && promises.isInDoubt() && !isWantedByLeader(request);
    }

    private static boolean isWantedByLeader(Message request) {
        return request.getContext().equals(Candidate.WANTED_BY_LEADER);
    }

    /** The answer names the term that was asked about, which for a pre-vote lies ahead. */
    private void grant(Message request, MessageType type, long promiseNanos) {
        Message.Builder vote =
                outbox.draft(type, request.getFrom()).setTerm(request.getTerm()).setPromiseNanos(promiseNanos);
        histories.tell(vote).setIndex(request.getIndex()).setLogTerm(request.getLogTerm());
        outbox.sendOnceDurable(vote);
    }

    private void refuse(Message request, MessageType type) {
        Message.Builder refusal = outbox.draft(type, request.getFrom()).setReject(true);
        outbox.sendOnceDurable(histories.tell(refusal));
    }
}
