package io.reactorraft.internal.proposal;

import com.google.protobuf.ByteString;
import io.reactorraft.Member;
import io.reactorraft.RaftException;
import io.reactorraft.core.RaftRole;
import io.reactorraft.core.RawNode;
import io.reactorraft.core.StepOutcome;
import io.reactorraft.internal.apply.AppendedProposals;
import io.reactorraft.internal.apply.Applier;
import io.reactorraft.internal.context.GroupClock;
import io.reactorraft.internal.context.HostShare;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.log.StoreFeed;
import io.reactorraft.internal.loop.RunLoop;
import io.reactorraft.internal.request.Objection;
import io.reactorraft.internal.request.PendingProposal;
import io.reactorraft.internal.rollout.MemberSupport;
import io.reactorraft.proto.Payload;
import io.reactorraft.spi.Metric;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import reactor.util.concurrent.Queues;
import reactor.util.context.ContextView;

/**
 * The way of a proposal up to the log. It passes four gates, and may wait in three queues.
 *
 * <pre>
 *   caller ─▶ queue 1: {@link CommandQueue}     only for a caller on an event loop; the {@link Proposer} then encodes the command
 *          ─▶ gate 1:  {@link DryRun}           does the command fail in the state machine?
 *          ─▶ gate 2:  {@link ProposalBudget}   has this node room for it?
 *          ─▶ queue 2: incoming                 until the loop's next turn
 *   loop   ─▶ gate 3:  {@link MemberSupport}    can every member store, read and apply it?
 *          ─▶ gate 4:  {@link LeaderAdmission}  can this leader append it now? A follower hands it to the leader instead
 *          ─▶ the core, in one batch; then it is one of the {@link AppendedProposals}
 * </pre>
 *
 * <p>A gate on the loop answers with an {@link Objection}, which refuses the proposal or parks it in queue 3. A proposal is parked too while
 * no leader is known. Parked proposals try the gates again, ahead of those that have come since.
 *
 * <p><b>Threads.</b> Any thread submits, and asks whether all is {@link #drained}. The loop does the rest.
 */
public final class ProposalPipeline<R> implements RunLoop.Turn {
    /** Proposals appended in one turn; the rest wait for the next. */
    public static final int MAX_BATCH = 4_096;

    private final NodeContext node;
    private final MemberDirectory members;
    private final Applier<?, R> applier;
    private final GroupClock clock;
    private final CommandQueue commands;
    private final ProposalBudget budget;
    private final Queue<PendingProposal<R>> incoming =
            Queues.<PendingProposal<R>>unboundedMultiproducer().get();
    private final MemberSupport support;
    private final LeaderAdmission admission;
    private final ArrayDeque<PendingProposal<R>> parked = new ArrayDeque<>();
    private final OutgoingProposals<R> outgoing;
    private final AppendedProposals<R> appended;
    private final StoreFeed storeFeed;
    private int due; // so many of the parked proposals are to be tried again
    private boolean wasPending;
    private String followedId = "";
    private volatile @Nullable RaftException refusal;
    private volatile boolean hasEnded;

    /** {@code logBound}: see {@link LogBackpressure}. */
    public ProposalPipeline(
            NodeContext node, MemberDirectory members, Applier<?, R> applier, GroupClock clock, LongSupplier logBound) {
        this.node = node;
        this.members = members;
        this.storeFeed = new StoreFeed(node, members);
        this.applier = applier;
        this.clock = clock;
        HostShare share = node.share();
        this.budget = new ProposalBudget(node.config(), share == null ? null : share.proposals());
        this.commands = new CommandQueue(node, budget);
        this.support = new MemberSupport(node, members, applier, commands::post);
        this.admission = new LeaderAdmission(node, members, applier, clock, budget, logBound);
        this.outgoing = new OutgoingProposals<>(
                node, new ForwardingProtocol<>(node, members, applier.machines()), this::awaitLeader);
        this.appended = applier.appended();
    }

    /** The room for proposals of this process. */
    ProposalBudget budget() {
        return budget;
    }

    CommandQueue commands() {
        return commands;
    }

    public MemberSupport support() {
        return support;
    }

    /** Drafts that name the versions which commands wait for. Loop only. */
    public List<Payload> awaitingVersions() {
        return support.awaitingVersions(parked);
    }

    /** Proposes entries for a subscriber of this node. They are appended together or not at all. */
    PendingProposal<R> propose(List<Payload> drafts, ContextView context, PendingProposal.Subscriber<R> subscriber) {
        long now = node.nanoTime();
        LocalOutcome<R> outcome = new LocalOutcome<>(node, budget, drafts, now, context, subscriber);
        PendingProposal<R> proposal = new PendingProposal<>(
                drafts, now + node.config().requestTimeout().toNanos(), false, outcome);
        boolean isSkip = drafts.get(0).getKind() == Payload.Kind.SKIP; // frees an applier that has halted
        RaftException refused = isSkip ? node.lifecycle().refusal() : applier.refusal();
        if (refused == null) {
            refused = outcome.reserve();
        }
        if (refused == null) {
            submit(proposal);
        } else {
            node.record(Metric.PROPOSALS_REFUSED, drafts.size());
            proposal.refuse(refused);
        }
        return proposal;
    }

    /** Takes a proposal, which the loop's next turn appends, forwards or parks. */
    void submit(PendingProposal<R> proposal) {
        incoming.add(proposal); // registered first, checked second: none is forgotten at the end
        RaftException ended = refusal;
        if (ended != null && !(proposal.forwarded() && servesOthersWhileStopping())) {
            refuse(proposal, ended); // unless the loop has appended it by now: then it gets its real outcome
        }
        node.loop().wake();
    }

    /** With a store. Members that stop together with their leader must give their locks back, or the next group waits for them. */
    private boolean servesOthersWhileStopping() {
        return !hasEnded && node.lease().isElected() && !node.lifecycle().hasFailed();
    }

    /** Proposes entries that are refused if this node does not lead: they are never handed to another member. */
    void proposeHere(List<Payload> drafts, long limitNanos, PendingProposal.Outcome<R> outcome) {
        submit(new PendingProposal<>(drafts, node.nanoTime() + limitNanos, true, outcome));
    }

    /** See {@link io.reactorraft.internal.request.OwnEntries}. */
    public void proposeOwn(Payload entry, long limitNanos, BiConsumer<Long, @Nullable RaftException> then) {
        proposeHere(List.of(entry), limitNanos, new PendingProposal.Outcome<>() {
            @Override
            public void applied(long term, long index, @Nullable R result) {
                node.loop().post(core -> then.accept(index, null));
            }

            @Override
            public void failed(RaftException failure) {
                node.loop().post(core -> then.accept(0L, failure));
            }
        });
    }

    @Override
    public boolean take(RawNode core) {
        admission.detectHalt();
        admission.askStore(core.term());
        outgoing.follow(core.leaderId(), incoming::add);
        RaftException ended = refusal;
        boolean leads = core.role() == RaftRole.LEADER;
        if (ended != null && !(leads && servesOthersWhileStopping())) {
            refuseWaiting(ended);
            return false;
        }
        boolean mayPass = leads
                ? !core.isTransferring() && node.lease().holds(core.term())
                : !core.leaderId().equals(followedId);
        if (support.refresh() || mayPass) {
            unpark();
        }
        if (!leads) {
            followedId = core.leaderId();
            for (PendingProposal<R> proposal = next(); proposal != null; proposal = next()) {
                passOn(proposal, core.leaderId());
            }
        } else if (peek() != null) {
            long room = admission.room(core);
            if (room <= 0) {
                refuseLate();
                return false; // an applied batch, a snapshot or a tick brings the next turn
            }
            append(core, room);
        }
        return peek() != null;
    }

    private @Nullable PendingProposal<R> peek() {
        return due > 0 ? parked.peek() : incoming.peek();
    }

    private @Nullable PendingProposal<R> next() {
        if (due == 0) {
            return incoming.poll();
        }
        due--;
        return parked.poll();
    }

    private void refuseWaiting(RaftException ended) {
        unpark();
        for (PendingProposal<R> proposal = next(); proposal != null; proposal = next()) {
            refuse(proposal, ended);
        }
    }

    private void refuseLate() {
        PendingProposal<R> first;
        while ((first = peek()) != null && (first.isDone() || first.remainingNanos(node.nanoTime()) <= 0)) {
            next();
            refuse(
                    first,
                    budget.overloaded("the leader waits until earlier entries are applied, or are in a snapshot"));
        }
    }

    private void append(RawNode core, long room) {
        List<PendingProposal<R>> batch = new ArrayList<>();
        List<ByteString> entries = new ArrayList<>();
        EntryStamp stamp = new EntryStamp(applier.view().rulesVersion(), clock);
        boolean isFull = node.services().log().isFull();
        long bytes = 0;
        PendingProposal<R> proposal;
        while (entries.size() < MAX_BATCH && bytes < room && (proposal = next()) != null) {
            if (!proposal.isDone()
                    && passes(proposal, proposal.forwarded() ? null : Objection.refuse(refusal))
                    && passes(
                            proposal,
                            support.objection(proposal, node.settings().id()))
                    && passes(proposal, admission.objection(proposal, core, isFull))
                    && proposal.markAppended()) {
                batch.add(proposal);
                for (Payload draft : proposal.drafts()) {
                    entries.add(stamp.on(admission.completed(draft)));
                    bytes += draft.getBody().size();
                }
            }
        }
        if (!batch.isEmpty()) {
            append(core, batch, entries);
        }
    }

    private void append(RawNode core, List<PendingProposal<R>> batch, List<ByteString> entries) {
        if (core.propose(entries) != StepOutcome.TAKEN) {
            RaftException busy = budget.overloaded(
                    core.progress().containsKey(node.settings().id())
                            ? "the leader has too many uncommitted entries"
                            : "the leader was removed from the group");
            batch.forEach(each -> {
                each.markNotAppended();
                refuse(each, busy);
            });
            return;
        }
        admission.appended(core, entries);
        long index = core.lastIndex() - entries.size();
        for (PendingProposal<R> each : batch) {
            for (int i = 0; i < each.drafts().size(); i++) {
                appended.add(core.term(), ++index, each);
            }
        }
    }

    private void passOn(PendingProposal<R> proposal, String leaderId) {
        Member leader = members.find(leaderId);
        String id = node.settings().id();
        if (proposal.forwarded()) {
            refuse(proposal, new RaftException.NotLeader(id + " does not lead", leader));
        } else if (leader == null || leaderId.equals(id)) {
            awaitLeader(proposal);
        } else if (!proposal.isDone() && passes(proposal, support.objection(proposal, leaderId))) {
            outgoing.send(proposal, leader);
        }
    }

    /** The peer has sent a heartbeat, so it is not frozen and will answer what it was handed. Any thread. */
    public void heard(String peerId) {
        outgoing.heard(peerId);
    }

    /** It is tried again at the next tick or with the next leader, unless there has been no leader for too long. */
    private void awaitLeader(PendingProposal<R> proposal) {
        proposal.markNotAppended();
        String stopped = proposal.leaderStopped();
        String why = stopped.isEmpty()
                ? "no leader is known, or none that could be reached"
                : "the leader takes no proposals: " + stopped;
        parkOrRefuse(proposal, Objection.waitForGroup(() -> new RaftException.NotLeader(why, null)));
    }

    private boolean passes(PendingProposal<R> proposal, @Nullable Objection objection) {
        if (objection != null) {
            parkOrRefuse(proposal, objection);
        }
        return objection == null;
    }

    private void parkOrRefuse(PendingProposal<R> proposal, Objection objection) {
        if (proposal.isDone()) {
            return; // withdrawn, or told in the meantime
        }
        long now = node.nanoTime();
        boolean waits = switch (objection.patience()) {
            case NONE -> false;
            case ELECTION ->
                proposal.leaderlessForNanos(now)
                        <= 2 * node.config().electionTimeout().toNanos();
            case TIME_LIMIT -> true;
        };
        if (waits && proposal.remainingNanos(now) > 0) {
            parked.add(proposal);
        } else {
            refuse(proposal, objection.error().get());
        }
    }

    private void unpark() {
        due = parked.size();
        support.beginsWithOldest();
    }

    /** Whether some are parked, or wait for a former leader. */
    public boolean awaitsTick() {
        return !parked.isEmpty() || outgoing.awaitsTick();
    }

    /** Whether no proposal has a time limit to be watched, as of the latest tick. */
    public boolean isIdle() {
        return !wasPending && parked.isEmpty() && drained() && incoming.isEmpty();
    }

    /** Once a tick: parked proposals are tried again, late ones told. */
    public void tick() {
        support.tick();
        long now = node.nanoTime();
        appended.tick(now);
        outgoing.tick(now);
        unpark();
        long pending = budget.count();
        wasPending = pending > 0;
        node.record(Metric.PROPOSALS_PENDING, pending);
    }

    /** The same while the node still starts. */
    public void tickBeforeStart() {
        long now = node.nanoTime();
        PendingProposal<R> submitted;
        while ((submitted = incoming.poll()) != null) {
            parked.add(submitted);
        }
        parked.forEach(proposal -> {
            if (proposal.remainingNanos(now) <= 0) {
                refuse(proposal, new RaftException.NotLeader(node.settings().id() + " is still starting", null));
            }
        });
        parked.removeIf(PendingProposal::isDone);
        due = 0;
    }

    /** The same while the node searches for its group: nobody leads. */
    public void tickWithoutGroup() {
        unpark();
        for (PendingProposal<R> proposal = next(); proposal != null; proposal = next()) {
            awaitLeader(proposal);
        }
    }

    /** Leadership of every term before {@code term} is over. */
    public void leadershipLost(long term) {
        appended.leadershipLost(term);
    }

    /** From here on every proposal is refused, but see {@link #servesOthersWhileStopping}. Those that were never appended are told at once. */
    public void refuse(RaftException ended) {
        refusal = ended;
        commands.end(ended);
    }

    /** Loop only, after {@link #refuse(RaftException)}: tells all that still wait. */
    public void end(RaftException ended) {
        hasEnded = true;
        refuseWaiting(ended);
        outgoing.end(ended);
        appended.end();
    }

    /** Whether no proposal is under way any more, as of the latest tick. Any thread. */
    public boolean drained() {
        return appended.isEmpty() && outgoing.isEmpty();
    }

    private void refuse(PendingProposal<R> proposal, RaftException why) {
        if (proposal.refuse(why)) {
            node.record(Metric.PROPOSALS_REFUSED, 1);
        }
    }

    /** With a database, an appended write is committed only after it has passed through this feed. */
    public StoreFeed storeFeed() {
        return storeFeed;
    }
}
