package io.reactorraft.internal.proposal;

import com.google.protobuf.ByteString;
import io.reactorraft.RaftException;
import io.reactorraft.internal.context.HostShare;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.request.PendingProposal;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.proto.ForwardReply;
import io.reactorraft.proto.Payload;
import io.reactorraft.spi.Tracing;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/** Proposals that other members hand to this one, because it leads. They are never passed on. */
public final class ForwardedProposals<R> {
    private final NodeContext node;
    private final ProposalPipeline<R> proposals;
    private final Machines<?, ?> machines;
    private final ProposalBudget budget;

    public ForwardedProposals(NodeContext node, Machines<?, ?> machines, ProposalPipeline<R> proposals) {
        this.machines = machines;
        this.node = node;
        this.proposals = proposals;
        HostShare share = node.share();
        // It has a budget of its own, so that no subscriber here keeps other members from writing.
        this.budget = new ProposalBudget(node.config(), share == null ? null : share.forwarded());
    }

    public Mono<ForwardReply> propose(List<Payload> drafts, long limitNanos, Map<String, String> carrier) {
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

    private void propose(List<Payload> drafts, long limitNanos, Tracing.Span span, MonoSink<ForwardReply> sink) {
        long bytes = PendingProposal.bytes(drafts);
        RaftException.Overloaded full = budget.reserve(drafts.size(), bytes);
        if (full != null) {
            span.failed(full);
            sink.success(ForwardingProtocol.failedReply(full));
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
        private final MonoSink<ForwardReply> sink;
        private final List<ForwardReply> applied = new ArrayList<>();
        private volatile boolean hasLeft;

        Answer(List<Payload> drafts, long bytes, Tracing.Span span, MonoSink<ForwardReply> sink) {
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
            ForwardReply reply = appliedReply(drafts.get(0), term, index, result);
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
            end(all(ForwardingProtocol.failedReply(failure).toBuilder()));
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
            sink.success(reply);
            budget.release(drafts.size(), bytes);
        }
    }

    /** The answer to a member that handed over one command, which was applied. Apply thread; never throws. */
    private ForwardReply appliedReply(Payload draft, long term, long index, @Nullable R result) {
        try {
            ForwardReply.Builder reply = ForwardReply.newBuilder()
                    .setOutcome(ForwardReply.Outcome.APPLIED)
                    .setTerm(term)
                    .setIndex(index);
            return result == null
                    ? reply.build()
                    : reply.setHasResult(true)
                            .setResult(ByteString.copyFrom(
                                    machines.<R>of(draft).results().encode(result)))
                            .build();
        } catch (RuntimeException
                | VirtualMachineError unwritable) { // the state has the command, whatever its result is
            return ForwardingProtocol.failedReply(new RaftException.OutcomeUnknown(
                    "applied at index " + index + ", but its result could not be encoded: " + unwritable));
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

    /** The answer to a request that is refused before anything is appended. */
    public static Mono<ForwardReply> rejected(String reason) {
        return Mono.just(ForwardingProtocol.failedReply(RaftException.Rejected.notAppended(reason)));
    }
}
