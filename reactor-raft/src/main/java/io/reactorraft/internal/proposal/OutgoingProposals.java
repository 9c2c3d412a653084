package io.reactorraft.internal.proposal;

import io.reactorraft.Member;
import io.reactorraft.RaftException;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.request.PendingProposal;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.Transport.NotSentException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;

/**
 * Proposals on their way from this node to a leader, until they have an outcome or come back.
 *
 * <p><b>A proposal waits while the connection is full.</b> It keeps its room in the budget of proposals, which so bounds the wait. Until
 * it leaves, it is certainly not appended: it can be withdrawn, it goes to the next leader if the leader changes, and it fails with
 * {@code Overloaded} if its time is nearly over.
 *
 * <p><b>A proposal that has left waits for its answer, also after the leader has changed.</b> A leader that hands over still answers
 * that it has applied the proposal, or that the next leader may have it. The wait ends early only if another member leads and the former
 * leader has been silent for an election timeout.
 *
 * <p><b>Threads.</b> Loop only, but for {@link #heard} and {@link #isEmpty}. The transport sends and answers on its own threads.
 */
final class OutgoingProposals<R> {
    private final NodeContext node;
    private final ForwardingProtocol<R> forwarding;
    private final Consumer<PendingProposal<R>> notTaken;
    private final ArrayDeque<Call> calls = new ArrayDeque<>();
    private volatile Recipient followed = new Recipient("", 0);
    private volatile boolean isEmpty = true;
    private boolean awaitsFormerLeader;

    /** A leader, and when this node last heard from it. */
    private static final class Recipient {
        private final String id;
        private volatile long heardNanos;

        Recipient(String id, long heardNanos) {
            this.id = id;
            this.heardNanos = heardNanos;
        }
    }

    /** {@code notTaken} gets a proposal back, on the loop, if the leader certainly did not append it. */
    OutgoingProposals(NodeContext node, ForwardingProtocol<R> forwarding, Consumer<PendingProposal<R>> notTaken) {
        this.node = node;
        this.forwarding = forwarding;
        this.notTaken = notTaken;
    }

    /** In each turn, before {@link #send}. If the leader has changed, {@code unsent} gets the proposals back that have not left. */
    void follow(String leaderId, Consumer<PendingProposal<R>> unsent) {
        if (leaderId.equals(followed.id)) {
            return;
        }
        followed = new Recipient(leaderId, node.nanoTime());
        for (Call call : calls) {
            if (call.recall()) {
                if (call.recipient.heardNanos != call.heardBeforeNanos) {
                    call.proposal.hadLeader();
                }
                unsent.accept(call.proposal);
            }
        }
        awaitsFormerLeader = calls.stream().anyMatch(Call::awaitsFormerLeader);
    }

    /** The peer has sent a heartbeat. Any thread. */
    void heard(String peerId) {
        Recipient leader = followed;
        if (leader.id.equals(peerId)) {
            leader.heardNanos = node.nanoTime();
        }
    }

    /** Hands the proposal to the leader that this node {@linkplain #follow follows}. */
    void send(PendingProposal<R> proposal, Member leader) {
        while (!calls.isEmpty() && calls.peek().isOver()) {
            calls.poll().recall(); // a tick's worth of large commands would fill the heap
        }
        Call call = new Call(proposal, followed);
        calls.add(call);
        isEmpty = false;
        call.subscription = node.services()
                .transport()
                .requestInTurn(node.groupId(), leader.address(), call::leave)
                .subscribe(call::answered, call::failed);
    }

    /** Once a tick: tells those whose time is over, and those whose leader will not answer. */
    void tick(long nowNanos) {
        if (calls.isEmpty() && isEmpty) {
            return;
        }
        calls.forEach(call -> call.tick(nowNanos));
        calls.removeIf(call -> {
            boolean isOver = call.isOver();
            if (isOver) {
                call.recall(); // a proposal that was withdrawn gives up its place
            }
            return isOver;
        });
        isEmpty = calls.isEmpty();
        awaitsFormerLeader = calls.stream().anyMatch(Call::awaitsFormerLeader);
    }

    /** Whether the next tick may end a wait for a former leader. */
    boolean awaitsTick() {
        return awaitsFormerLeader;
    }

    /** Whether no proposal is on its way, as of the latest tick. Any thread. */
    boolean isEmpty() {
        return isEmpty;
    }

    /** The node stops. */
    void end(RaftException ended) {
        for (Call call : calls) {
            if (call.recall()) {
                refuse(call.proposal, ended);
            } else if (!call.isOver()) {
                call.proposal.fail(new RaftException.OutcomeUnknown(
                        "the node stopped before the leader answered; it may still be applied"));
            }
        }
        calls.clear();
    }

    private void refuse(PendingProposal<R> proposal, RaftException why) {
        if (proposal.refuse(why)) {
            node.record(Metric.PROPOSALS_REFUSED, 1);
        }
    }

    /** One try to hand one proposal to one leader. */
    private final class Call {
        private final PendingProposal<R> proposal;
        private final Recipient recipient;
        private final long heardBeforeNanos;

        /**
         * The time that is kept for the answer. Under steady overload each proposal would otherwise leave at its very
         * end, and be applied with an unknown outcome.
         */
        private final long reserveNanos;

        /** The transport sets it to send the proposal, and the loop to recall it. The first of them decides. */
        private final AtomicBoolean isClaimed = new AtomicBoolean();

        private volatile boolean hasAnswer;
        private Disposable subscription = Disposables.disposed();
        private boolean isBack;
        private boolean wasSilent;

        Call(PendingProposal<R> proposal, Recipient recipient) {
            this.proposal = proposal;
            this.recipient = recipient;
            this.heardBeforeNanos = recipient.heardNanos;
            this.reserveNanos =
                    Math.min(node.config().electionTimeout().toNanos(), proposal.remainingNanos(node.nanoTime()) / 4);
        }

        /** The connection has room. Returns the request, or null if the proposal is not to leave any more. */
        @Nullable
        ByteBuffer leave() {
            return isClaimed.compareAndSet(false, true) && proposal.markAppended()
                    ? forwarding.request(proposal)
                    : null;
        }

        /** Takes the proposal back from the transport. False if it has left, or is back already. */
        boolean recall() {
            if (isBack || !isClaimed.compareAndSet(false, true)) {
                return false;
            }
            isBack = true;
            subscription.dispose();
            return true;
        }

        /** The signal thread decodes the result, so that no socket waits for it. */
        void answered(ByteBuffer reply) {
            hasAnswer = true;
            recipient.heardNanos = node.nanoTime();
            node.signals().post(() -> forwarding.settle(proposal, reply, this::giveBack));
        }

        void failed(Throwable error) {
            hasAnswer = true;
            if (error instanceof NotSentException) {
                giveBack();
            } else {
                proposal.fail(new RaftException.OutcomeUnknown(
                        "the connection to the leader " + recipient.id + " failed; it may still be applied", error));
            }
        }

        private void giveBack() {
            node.loop().post(core -> {
                if (!isBack) {
                    isBack = true;
                    notTaken.accept(proposal);
                }
            });
        }

        boolean isOver() {
            return isBack || proposal.isDone();
        }

        boolean awaitsFormerLeader() {
            return !isOver() && !hasAnswer && !followed.id.isEmpty() && !followed.id.equals(recipient.id);
        }

        void tick(long nowNanos) {
            if (isOver()) {
                return;
            }
            if (proposal.remainingNanos(nowNanos) <= reserveNanos && !hasAnswer && recall()) {
                refuse(
                        proposal,
                        new RaftException.Overloaded(
                                "the proposal waited for the connection to the leader " + recipient.id
                                        + " until too little time was left; try again shortly",
                                node.config().heartbeatInterval()));
                return;
            }
            proposal.failIfLate(nowNanos);
            long patience = node.config().electionTimeout().toNanos();
            boolean isSilent = awaitsFormerLeader() && nowNanos - recipient.heardNanos >= patience;
            if (isSilent
                    && wasSilent) { // else this process may have stood still itself, and has yet to read the answer
                proposal.fail(new RaftException.OutcomeUnknown("the former leader " + recipient.id
                        + " has not answered, and " + followed.id + " leads now; it may still be applied"));
            }
            wasSilent = isSilent;
        }
    }
}
