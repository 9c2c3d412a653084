package io.reactorraft.internal.node;

import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.RaftException;
import io.reactorraft.internal.apply.ApplierHalt;
import io.reactorraft.internal.bootstrap.NodeRecovery;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.members.MemberRequestRules;
import io.reactorraft.internal.proposal.ForwardedProposals;
import io.reactorraft.internal.proposal.ForwardingProtocol;
import io.reactorraft.internal.rollout.MemberVersions;
import io.reactorraft.proto.ForwardReply;
import io.reactorraft.proto.ForwardRequest;
import io.reactorraft.proto.MemberList;
import io.reactorraft.proto.MemberRequest;
import io.reactorraft.replicated.Roster;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import reactor.core.publisher.Mono;

/** Answers the requests of other members, mostly because this node leads, and never passes them on. */
final class PeerRequests<R> {
    private final NodeContext node;
    private final NodeComponents<?, R> parts;
    private final ForwardedProposals<R> proposals;
    private final NodeRecovery recovery;

    PeerRequests(NodeComponents<?, R> parts, NodeRecovery recovery) {
        this.node = parts.node();
        this.parts = parts;
        this.proposals = new ForwardedProposals<>(node, parts.applier().machines(), parts.proposals());
        this.recovery = recovery;
    }

    Mono<ByteBuffer> answer(ByteBuffer body) {
        return reply(body).map(reply -> reply.toByteString().asReadOnlyByteBuffer());
    }

    private Mono<ForwardReply> reply(ByteBuffer body) {
        ForwardRequest request;
        try {
            request = ForwardRequest.parseFrom(body);
        } catch (InvalidProtocolBufferException garbled) {
            return ForwardedProposals.rejected("the request could not be read: " + garbled.getMessage());
        }
        long limit = TimeUnit.MILLISECONDS.toNanos(request.getTimeoutMillis());
        Map<String, String> carrier = request.getTraceMap();
        return switch (request.getCallCase()) {
            case PROPOSE -> proposals.propose(List.of(request.getPropose()), limit, carrier);
            case PROPOSE_ALL -> proposals.propose(request.getProposeAll().getPayloadsList(), limit, carrier);
            case TRANSFER_TO ->
                answerOf(parts.transfer().begin(request.getTransferTo()).thenReturn(done().build()));
            case MEMBERS -> changeMembers(request.getMembers(), limit);
            case PING -> whoAnswers(request.getAsksForCodecs());
            case LEASE ->
                answerOf(node.lease()
                        .answer(request.getFrom(), request.getLease())
                        .map(report -> done().setLease(report).build()));
            case CALL_NOT_SET -> ForwardedProposals.rejected("this version does not know the request");
        };
    }

    private Mono<ForwardReply> changeMembers(MemberRequest request, long limitNanos) {
        String objection = MemberRequestRules.objectionTo(request);
        if (objection != null) {
            return ForwardedProposals.rejected(objection);
        }
        long limit = Math.min(node.config().requestTimeout().toNanos(), limitNanos);
        return answerOf(parts.members().changeMembers(request, limit).then(Mono.fromSupplier(() -> {
            Roster roster = parts.directory().roster();
            return done().setMembers(MemberList.newBuilder().addAllMembers(roster.all()))
                    .build();
        })));
    }

    private static Mono<ForwardReply> answerOf(Mono<ForwardReply> work) {
        return work.onErrorResume(RaftException.class, refused -> Mono.just(ForwardingProtocol.failedReply(refused)));
    }

    /**
     * Says who answers at this address, so that a caller notices if it is another member. First members that search for
     * their group also learn how far this node has come.
     */
    private Mono<ForwardReply> whoAnswers(boolean withCodecs) {
        Map<String, String> codecs =
                withCodecs ? parts.applier().machines().program().codecs() : Map.of();
        return recovery.beginning()
                .map(here -> fromSelf().setBeginning(here).putAllCodecs(codecs).build());
    }

    private ForwardReply.Builder fromSelf() {
        ApplierHalt halt = parts.applier().halt();
        return done().setMembers(MemberList.newBuilder().addMembers(recovery.self()))
                .setProgram(MemberVersions.describe(parts.applier().machines().program())
                        .setHaltedIndex(halt == null ? 0 : halt.index()));
    }

    private static ForwardReply.Builder done() {
        return ForwardReply.newBuilder().setOutcome(ForwardReply.Outcome.APPLIED);
    }
}
