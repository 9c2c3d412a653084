package io.reactorraft.internal.proposal;

import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.Member;
import io.reactorraft.MembershipRefusal;
import io.reactorraft.RaftException;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.request.PeerCalls;
import io.reactorraft.internal.request.PendingProposal;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.proto.ForwardReply;
import io.reactorraft.proto.ForwardRequest;
import io.reactorraft.proto.Payload;
import io.reactorraft.proto.PayloadList;
import io.reactorraft.spi.Transport.NotSentException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import reactor.core.publisher.Mono;

/**
 * Writes the requests that hand proposals to the leader, and reads and writes the answers. The member that is asked never passes a
 * proposal on, so that none is applied twice or runs in circles.
 */
public final class ForwardingProtocol<R> {
    /** Stands in {@code refusal} if a member refuses a command before it reaches the log. */
    static final String NOT_APPENDED = "NOT_APPENDED";

    private static final String OVERTAKEN = "OVERTAKEN";

    private final NodeContext node;
    private final MemberDirectory members;
    private final Machines<?, ?> machines;

    ForwardingProtocol(NodeContext node, MemberDirectory members, Machines<?, ?> machines) {
        this.node = node;
        this.members = members;
        this.machines = machines;
    }

    /** The request that hands the proposal over, with the time that it has left now. Any thread. */
    ByteBuffer request(PendingProposal<R> proposal) {
        ForwardRequest.Builder request = withDrafts(ForwardRequest.newBuilder(), proposal.drafts())
                .putAllTrace(proposal.carrier())
                .setTimeoutMillis(TimeUnit.NANOSECONDS.toMillis(proposal.remainingNanos(node.nanoTime())));
        return PeerCalls.bytes(node, request);
    }

    private static ForwardRequest.Builder withDrafts(ForwardRequest.Builder request, List<Payload> drafts) {
        return drafts.size() == 1
                ? request.setPropose(drafts.get(0))
                : request.setProposeAll(PayloadList.newBuilder().addAllPayloads(drafts));
    }

    /** Gives the proposal the outcome in the leader's answer, or runs {@code notTaken} if it was certainly not appended. */
    void settle(PendingProposal<R> proposal, ByteBuffer bytes, Runnable notTaken) {
        proposal.answeredWith(bytes.remaining());
        try {
            ForwardReply reply = ForwardReply.parseFrom(bytes);
            if (proposal.drafts().size() > 1) {
                reply.getAppliedList().forEach(each -> applied(proposal, each));
            } else if (reply.getOutcome() == ForwardReply.Outcome.APPLIED) {
                applied(proposal, reply);
            }
            switch (reply.getOutcome()) {
                case APPLIED ->
                    proposal.fail(new RaftException.OutcomeUnknown(
                            "the leader answered for fewer commands than it was given")); // no effect if it
                // answered for all
                case NOT_LEADER, STOPPED -> {
                    proposal.leaderStopped(reply.getOutcome() == ForwardReply.Outcome.STOPPED ? reply.getReason() : "");
                    notTaken.run();
                }
                case OVERLOADED, DISK_FULL, REJECTED, EXPIRED, UNKNOWN, UNRECOGNIZED ->
                    proposal.fail(failure(reply, members));
            }
        } catch (InvalidProtocolBufferException | RuntimeException unreadable) {
            proposal.fail(new RaftException.OutcomeUnknown("the leader's answer could not be read", unreadable));
        }
    }

    private void applied(PendingProposal<R> proposal, ForwardReply reply) {
        if (reply.getOutcome() != ForwardReply.Outcome.APPLIED) {
            proposal.fail(failure(reply, members));
            return;
        }
        proposal.applied(
                reply.getTerm(),
                reply.getIndex(),
                reply.getHasResult()
                        ? machines.<R>of(proposal.drafts().get(0))
                                .results()
                                .decodeResult(reply.getResult().asReadOnlyByteBuffer())
                        : null);
    }

    /**
     * Asks the leader, which is another member. Emits its answer once the request is carried out; else an error says why not.
     *
     * @param doubt what may have happened if the connection breaks
     */
    public static Mono<ForwardReply> askLeader(
            NodeContext node, MemberDirectory members, Member leader, ForwardRequest.Builder request, String doubt) {
        return PeerCalls.ask(node, leader.address(), request)
                .onErrorMap(error -> error instanceof NotSentException
                        ? new RaftException.NotLeader("the leader " + leader.id() + " could not be reached", leader)
                        : new RaftException.OutcomeUnknown(
                                error instanceof InvalidProtocolBufferException
                                        ? "the leader's answer could not be read"
                                        : "the connection to the leader " + leader.id() + " failed; " + doubt,
                                error))
                .flatMap(reply -> reply.getOutcome() == ForwardReply.Outcome.APPLIED
                        ? Mono.just(reply)
                        : Mono.error(failure(reply, members)));
    }

    /** The error that an answer other than APPLIED stands for. */
    public static RaftException failure(ForwardReply reply, MemberDirectory members) {
        String reason = reply.getReason();
        return switch (reply.getOutcome()) {
            case NOT_LEADER -> new RaftException.NotLeader(reason, members.find(reply.getLeaderId()));
            case STOPPED -> new RaftException.NotLeader(reason, null);
            case OVERLOADED -> new RaftException.Overloaded(reason, Duration.ofMillis(reply.getRetryAfterMillis()));
            case DISK_FULL -> RaftException.Overloaded.diskFull(reason, Duration.ofMillis(reply.getRetryAfterMillis()));
            case REJECTED -> rejected(reply);
            case EXPIRED -> RaftException.Rejected.expired(reason);
            case UNKNOWN ->
                OVERTAKEN.equals(reply.getRefusal())
                        ? RaftException.OutcomeUnknown.overtaken(reason)
                        : new RaftException.OutcomeUnknown(reason);
            case APPLIED, UNRECOGNIZED ->
                new RaftException.OutcomeUnknown(
                        "the leader answered in a way this version does not know: " + reply.getOutcomeValue());
        };
    }

    /** The error that an answer of REJECTED stands for. */
    public static RaftException.Rejected rejected(ForwardReply reply) {
        if (NOT_APPENDED.equals(reply.getRefusal())) {
            return RaftException.Rejected.notAppended(reply.getReason());
        }
        for (MembershipRefusal refusal : MembershipRefusal.values()) {
            if (refusal.name().equals(reply.getRefusal())) {
                return RaftException.Rejected.membership(refusal, reply.getReason());
            }
        }
        return new RaftException.Rejected(reply.getReason());
    }

    /** The answer to a member that handed over a proposal which failed. */
    public static ForwardReply failedReply(RaftException failure) {
        ForwardReply.Builder reply = ForwardReply.newBuilder().setReason(String.valueOf(failure.getMessage()));
        switch (failure) {
            case RaftException.NotLeader notLeader -> {
                Member leader = notLeader.leader();
                reply.setOutcome(ForwardReply.Outcome.NOT_LEADER).setLeaderId(leader == null ? "" : leader.id());
            }
            case RaftException.Overloaded overloaded ->
                reply.setOutcome(
                                overloaded.isDiskFull()
                                        ? ForwardReply.Outcome.DISK_FULL
                                        : ForwardReply.Outcome.OVERLOADED)
                        .setRetryAfterMillis(overloaded.retryAfter().toMillis());
            case RaftException.Rejected rejected -> {
                MembershipRefusal refusal = rejected.membership();
                reply.setOutcome(
                                rejected.sessionExpired()
                                        ? ForwardReply.Outcome.EXPIRED
                                        : ForwardReply.Outcome.REJECTED)
                        .setRefusal(refusal != null ? refusal.name() : rejected.isNotAppended() ? NOT_APPENDED : "");
            }
            case RaftException.Stopped _ -> reply.setOutcome(ForwardReply.Outcome.STOPPED);
            case RaftException.OutcomeUnknown unknown ->
                reply.setOutcome(ForwardReply.Outcome.UNKNOWN).setRefusal(unknown.isOvertaken() ? OVERTAKEN : "");
        }
        return reply.build();
    }
}
