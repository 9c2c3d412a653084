package io.reactorraft;

import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.proto.ForwardReply;
import io.reactorraft.proto.ForwardRequest;
import io.reactorraft.proto.MemberList;
import io.reactorraft.proto.MemberRequest;
import io.reactorraft.proto.Payload;
import io.reactorraft.replicated.Roster;
import io.reactorraft.spi.Tracing;
import io.reactorraft.spi.Transport.NotSentException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/** Requests between members. Answers those of others, mostly because this node leads, and never passes them on. */
final class PeerRequests<R> {
    private final NodeContext node;
    private final NodeParts<?, R> parts;
    private final PendingProposals<R> proposals;
    private final ProposalBudget budget;
    private final NodeRecovery recovery;

    PeerRequests(NodeParts<?, R> parts, NodeRecovery recovery) {
        this.node = parts.node();
        this.parts = parts;
        this.proposals = parts.proposals();
        this.budget = new ProposalBudget(node.config()); // its own: no subscriber here keeps other members from writing
        this.recovery = recovery;
    }

    /** Asks whoever is at this address who it is, and how far it has come. The answer names one member. */
    static Mono<ForwardReply> ping(NodeContext node, String address) {
        return ask(node, address, ForwardRequest.newBuilder().setPing(true))
                .filter(reply -> reply.getMembers().getMembersCount() > 0)
                .switchIfEmpty(Mono.error(() -> new IllegalStateException("its answer names no member")));
    }

    /** Sends a request of this node to whoever is at this address. */
    static Mono<ForwardReply> ask(NodeContext node, String address, ForwardRequest.Builder request) {
        return node.services()
                .transport()
                .request(node.groupId(), address, bytes(node, request))
                .flatMap(bytes -> Mono.fromCallable(() -> ForwardReply.parseFrom(bytes)));
    }

    /** A request of this node. */
    static ByteBuffer bytes(NodeContext node, ForwardRequest.Builder request) {
        return request.setGroupId(node.groupId())
                .setFrom(node.settings().id())
                .build()
                .toByteString()
                .asReadOnlyByteBuffer();
    }

    /**
     * Asks the leader, which is another member. Emits its answer once the request is carried out; else an error says why not.
     *
     * @param doubt what may have happened if the connection breaks
     */
    static Mono<ForwardReply> askLeader(
            NodeContext node, MemberDirectory members, Member leader, ForwardRequest.Builder request, String doubt) {
        return ask(node, leader.address(), request)
                .onErrorMap(error -> error instanceof NotSentException
                        ? new RaftException.NotLeader("the leader " + leader.id() + " could not be reached", leader)
                        : new RaftException.OutcomeUnknown(
                                error instanceof InvalidProtocolBufferException
                                        ? "the leader's answer could not be read"
                                        : "the connection to the leader " + leader.id() + " failed; " + doubt,
                                error))
                .flatMap(reply -> reply.getOutcome() == ForwardReply.Outcome.APPLIED
                        ? Mono.just(reply)
                        : Mono.error(Forwarding.failure(reply, members)));
    }

    Mono<ByteBuffer> answer(ByteBuffer body) {
        ForwardRequest request;
        try {
            request = ForwardRequest.parseFrom(body);
        } catch (InvalidProtocolBufferException garbled) {
            return rejected("the request could not be read: " + garbled.getMessage());
        }
        long limit = TimeUnit.MILLISECONDS.toNanos(request.getTimeoutMillis());
        Map<String, String> carrier = request.getTraceMap();
        return switch (request.getCallCase()) {
            case PROPOSE -> propose(List.of(request.getPropose()), limit, carrier);
            case PROPOSE_ALL -> propose(request.getProposeAll().getPayloadsList(), limit, carrier);
            case TRANSFER_TO ->
                answerOf(parts.transfer().begin(request.getTransferTo()).thenReturn(done().build()));
            case MEMBERS -> changeMembers(request.getMembers(), limit);
            case PING -> whoAnswers().map(PeerRequests::bytes);
            case CALL_NOT_SET -> rejected("this version does not know the request");
        };
    }

    private Mono<ByteBuffer> changeMembers(MemberRequest request, long limitNanos) {
        String objection = TargetMembers.objectionTo(request);
        if (objection != null) {
            return rejected(objection);
        }
        long limit = Math.min(node.config().requestTimeout().toNanos(), limitNanos);
        return answerOf(parts.members().changeMembers(request, limit).then(Mono.fromSupplier(() -> {
            Roster roster = parts.directory().roster();
            return done().setMembers(MemberList.newBuilder().addAllMembers(roster.all()))
                    .build();
        })));
    }

    private static Mono<ByteBuffer> answerOf(Mono<ForwardReply> work) {
        return work.onErrorResume(RaftException.class, refused -> Mono.just(Forwarding.failedReply(refused)))
                .map(PeerRequests::bytes);
    }

    /**
     * Says who answers at this address, so that a caller notices if it is another member. First members that search for
     * their group also learn how far this node has come.
     */
    private Mono<ForwardReply> whoAnswers() {
        return recovery.beginning()
                .map(here -> done().setMembers(MemberList.newBuilder().addMembers(recovery.self()))
                        .setBeginning(here)
                        .build());
    }

    private static ForwardReply.Builder done() {
        return ForwardReply.newBuilder().setOutcome(ForwardReply.Outcome.APPLIED);
    }

    private Mono<ByteBuffer> propose(List<Payload> drafts, long limitNanos, Map<String, String> carrier) {
        long limit = node.config().maxProposalBytes();
        for (Payload draft : drafts) {
            if (draft.getBody().size() > limit) {
                return rejected(
                        "the command has " + draft.getBody().size() + " bytes, more than maxProposalBytes=" + limit);
            }
            switch (draft.getKind()) {
                case COMMAND, PART_COMMAND, SESSION_OPEN, SESSION_CLOSE, SETTING, SKIP -> {}
                default -> {
                    return rejected("no member proposes this for another: kind " + draft.getKindValue());
                }
            }
        }
        return drafts.isEmpty()
                ? rejected("there is nothing to propose")
                : Mono.create(sink -> propose(
                        drafts, limitNanos, node.services().tracing().forwarded(node.groupId(), carrier), sink));
    }

    private void propose(List<Payload> drafts, long limitNanos, Tracing.Span span, MonoSink<ByteBuffer> sink) {
        long bytes = PendingProposal.bytes(drafts);
        RaftException.Overloaded full = budget.reserve(drafts.size(), bytes);
        if (full != null) {
            span.failed(full);
            sink.success(bytes(Forwarding.failedReply(full)));
            return;
        }
        long limit = Math.min(node.config().requestTimeout().toNanos(), limitNanos);
        Answer answer = new Answer(drafts, bytes, span, sink);
        sink.onCancel(() -> answer.hasLeft = true);
        proposals.proposeHere(asStream(drafts), Math.max(0, limit), answer);
    }

    /** Tells the member that handed over a proposal what became of it. */
    private final class Answer implements PendingProposal.Outcome<R> {
        private final List<Payload> drafts;
        private final long bytes;
        private final Tracing.Span span;
        private final MonoSink<ByteBuffer> sink;
        private final List<ForwardReply> applied = new ArrayList<>();
        private volatile boolean hasLeft;

        Answer(List<Payload> drafts, long bytes, Tracing.Span span, MonoSink<ByteBuffer> sink) {
            this.drafts = drafts;
            this.bytes = bytes;
            this.span = span;
            this.sink = sink;
        }

        @Override
        public void applied(long term, long index, @Nullable R result) {
            if (hasLeft) {
                appliedLate(index);
            }
            ForwardReply reply = proposals.forwarding().appliedReply(drafts.get(0), term, index, result);
            if (drafts.size() == 1) {
                span.applied(term, index);
                end(reply);
            } else if (add(reply) == drafts.size()) {
                span.applied(term, index);
                end(all(ForwardReply.newBuilder().setOutcome(ForwardReply.Outcome.APPLIED)));
            }
        }

        private int add(ForwardReply reply) {
            synchronized (applied) { // the loop may fail the proposal while the apply thread adds results
                applied.add(reply);
                return applied.size();
            }
        }

        /** Nobody hears of it: a session is closed again, or it would stay until it expires. */
        @Override
        public void appliedLate(long index) {
            if (drafts.get(0).getKind() == Payload.Kind.SESSION_OPEN) {
                long limit = node.config().requestTimeout().toNanos();
                proposals.proposeOwn(LocalSession.closing(index), limit, (closedAt, failure) -> {});
            }
        }

        @Override
        public void failed(RaftException failure) {
            span.failed(failure);
            end(all(Forwarding.failedReply(failure).toBuilder()));
        }

        @Override
        public void withdrawn() {
            span.cancelled();
            budget.release(drafts.size(), bytes);
        }

        private ForwardReply all(ForwardReply.Builder reply) {
            synchronized (applied) {
                return reply.addAllApplied(applied).build();
            }
        }

        private void end(ForwardReply reply) {
            sink.success(PeerRequests.bytes(reply));
            budget.release(drafts.size(), bytes);
        }
    }

    /** Marks each command of a stream with the number of those after it, which are not applied if it is rejected. */
    static List<Payload> asStream(List<Payload> drafts) {
        List<Payload> stream = new ArrayList<>(drafts.size());
        for (int i = 0; i < drafts.size(); i++) {
            stream.add(drafts.get(i).toBuilder()
                    .setFollowers(drafts.size() - 1 - i)
                    .build());
        }
        return stream;
    }

    private static Mono<ByteBuffer> rejected(String reason) {
        return Mono.just(bytes(Forwarding.failedReply(RaftException.Rejected.notAppended(reason))));
    }

    private static ByteBuffer bytes(ForwardReply reply) {
        return reply.toByteString().asReadOnlyByteBuffer();
    }
}
