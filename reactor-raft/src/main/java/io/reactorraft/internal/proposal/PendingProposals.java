package io.reactorraft.internal.proposal;

import com.google.protobuf.ByteString;
import io.reactorraft.Member;
import io.reactorraft.RaftException;
import io.reactorraft.core.RaftRole;
import io.reactorraft.core.RawNode;
import io.reactorraft.core.StepOutcome;
import io.reactorraft.internal.apply.AppendedProposals;
import io.reactorraft.internal.apply.Applier;
import io.reactorraft.internal.apply.PendingProposal;
import io.reactorraft.internal.apply.ProposalBudget;
import io.reactorraft.internal.context.HostShare;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.loop.RunLoop;
import io.reactorraft.proto.Payload;
import io.reactorraft.spi.Metric;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.util.concurrent.Queues;

/**
 * Proposals that wait to be appended. The loop's next turn takes them ({@link #take}).
 *
 * <pre>
 *   submit ─▶ incoming ─┬─ this node leads ─▶ one batch into the core; then they are {@link AppendedProposals}
 *                       ├─ another leads ───▶ {@link OutgoingProposals}, one hop
 *                       └─ nobody does ─────▶ parked, for two election timeouts at most
 * </pre>
 *
 * <p>A leader also parks proposals while it transfers its leadership, since a planned handover must not fail a request. While members
 * run different releases, a proposal passes the {@link CommandGuard} before it is appended or handed on.
 *
 * <p><b>Threads.</b> Any thread submits, and asks whether all is {@link #drained}. The loop does the rest.
 */
public final class PendingProposals<R> implements RunLoop.Turn {

    /** Proposals appended in one turn; the rest wait for the next. */
    public static final int MAX_BATCH = 4_096;

    /** Bytes appended in one turn, above which no further proposal joins. */
    static final long MAX_BATCH_BYTES = 4L << 20;

    private final NodeContext node;
    private final MemberDirectory members;
    private final Applier<?, R> applier;
    private final GroupClock clock;
    private final ProposalBudget budget;
    private final CommandQueue commands;
    private final Forwarding<R> forwarding;
    private final EntryLimit entryLimit;
    private final @Nullable LogPace pace; // of a temporary log

    private final ProposalAdmission admission;
    private boolean wasPending;
    private String followedId = "";
    private final EarlyCommands earlyCommands;
    private final CommandGuard<R> guard;
    private final Repairs<R> repairs;
    private final AppendedProposals<R> appended;
    private final Queue<PendingProposal<R>> incoming =
            Queues.<PendingProposal<R>>unboundedMultiproducer().get();
    private final ArrayDeque<PendingProposal<R>> parked = new ArrayDeque<>();
    private final OutgoingProposals<R> outgoing;

    private volatile @Nullable RaftException refusal;
    private volatile boolean hasEnded;

    /** {@code logBound}: see {@link LogPace}. */
    public PendingProposals(
            NodeContext node, MemberDirectory members, Applier<?, R> applier, GroupClock clock, LongSupplier logBound) {
        this.node = node;
        this.members = members;
        this.applier = applier;
        this.clock = clock;
        HostShare share = node.share();
        this.budget = new ProposalBudget(node.config(), share == null ? null : share.proposals());
        this.commands = new CommandQueue(node, budget);
        this.forwarding = new Forwarding<>(node, members, applier.machines());
        this.outgoing = new OutgoingProposals<>(node, forwarding, this::park);
        this.entryLimit = new EntryLimit(node.settings(), node.services());
        KnownRules rules = new KnownRules(node, members, applier::view);
        this.admission = new ProposalAdmission(node, members, applier, budget, entryLimit);
        this.earlyCommands = new EarlyCommands(node, applier::view, rules);
        this.guard = new CommandGuard<>(node, members, applier, incoming);
        this.repairs = new Repairs<>(node, applier, clock, this::submit);
        this.appended = applier.appended();
        this.pace = node.services().log().isTemporary()
                ? new LogPace(logBound, node::nanoTime, node.config().electionTimeout())
                : null;
    }

    /** The room for proposals of this process. */
    ProposalBudget budget() {
        return budget;
    }

    CommandQueue commands() {
        return commands;
    }

    Forwarding<R> forwarding() {
        return forwarding;
    }

    /** What the members' logs can hold. Loop only. */
    public EntryLimit entryLimit() {
        return entryLimit;
    }

    public CommandGuard<R> guard() {
        return guard;
    }

    /** Drafts that name the versions which commands wait for. Loop only. */
    List<Payload> awaitingVersions() {
        return earlyCommands.awaitingVersions(parked);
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

    /** Proposes an entry of the runtime's own. On the loop, {@code then} is given its index, or why it was not applied. */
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
        outgoing.follow(core.leaderId(), incoming::add);
        RaftException ended = refusal;
        if (ended != null && !(core.role() == RaftRole.LEADER && servesOthersWhileStopping())) {
            refuseWaiting(ended);
        } else if (core.role() == RaftRole.LEADER) {
            if (!core.isTransferring() && node.lease().holds(core.term())) {
                unpark();
            }
            if (guard.hasNext()) {
                long room = room(core);
                if (room <= 0) {
                    refuseLate();
                    return false; // an applied batch, a snapshot or a tick brings the next turn
                }
                append(core, room);
            }
        } else {
            if (!core.leaderId().equals(followedId)) {
                followedId = core.leaderId();
                unpark();
            }
            PendingProposal<R> proposal;
            while ((proposal = guard.next()) != null) {
                passOn(proposal, core.leaderId());
            }
        }
        return guard.hasNext();
    }

    private void refuseWaiting(RaftException ended) {
        unpark();
        repairs.end(ended);
        guard.releaseAll();
        PendingProposal<R> proposal;
        while ((proposal = guard.next()) != null) {
            refuse(proposal, ended);
        }
    }

    /** Bytes that this turn may append. Nothing waits that is going to be refused. */
    private long room(RawNode core) {
        if (pace == null || admission.isHalted()) {
            return MAX_BATCH_BYTES;
        }
        long room = pace.room(core.term(), applier.view());
        return room <= 0 && node.services().log().isFull() ? 1 : room;
    }

    private void refuseLate() {
        PendingProposal<R> first;
        while ((first = incoming.peek()) != null && (first.isDone() || first.remainingNanos(node.nanoTime()) <= 0)) {
            incoming.poll();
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
        while (entries.size() < MAX_BATCH && bytes < room && (proposal = guard.next()) != null) {
            RaftException objection = admission.objection(proposal, refusal, isFull);
            if (objection != null) {
                refuse(proposal, objection);
            } else if (earlyCommands.isEarly(proposal.drafts(), node.settings().id())) {
                awaitRules(proposal);
            } else if (admission.delaysSkip(proposal)) {
                parkOr(proposal, () -> budget.overloaded("the leader still reads its latest snapshot"));
            } else if (core.isTransferring()) {
                parkOr(proposal, () -> budget.overloaded("the leader still hands its leadership over"));
            } else if (!admission.isHalted() && !node.lease().holds(core.term())) {
                parkOr(proposal, () -> budget.overloaded(node.lease().whyNotHeld()));
            } else if (!repairs.holds(proposal, core.term()) && !guard.holds(proposal) && proposal.markAppended()) {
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
        if (pace != null) {
            pace.appended(
                    core.term(),
                    core.lastIndex(),
                    entries.stream().mapToLong(ByteString::size).sum());
        }
        long index = core.lastIndex() - entries.size();
        for (PendingProposal<R> each : batch) {
            for (int i = 0; i < each.drafts().size(); i++) {
                appended.add(core.term(), ++index, each);
            }
        }
    }

    /** It is tried again at the next tick, unless the group has been without its part or its version for too long. */
    private void awaitRules(PendingProposal<R> proposal) {
        parkOr(proposal, () -> earlyCommands.refusal(proposal.drafts()));
    }

    private void passOn(PendingProposal<R> proposal, String leaderId) {
        Member leader = members.find(leaderId);
        String id = node.settings().id();
        if (proposal.forwarded()) {
            refuse(proposal, new RaftException.NotLeader(id + " does not lead", leader));
        } else if (leader == null || leaderId.equals(id)) {
            park(proposal);
        } else if (!proposal.isDone()) {
            RaftException early = admission.tooEarly(proposal.drafts().get(0), leaderId);
            if (early != null) {
                refuse(proposal, early);
            } else if (earlyCommands.isEarly(proposal.drafts(), leaderId)) {
                awaitRules(proposal);
            } else if (!guard.holds(proposal)) {
                outgoing.send(proposal, leader);
            }
        }
    }

    /** The peer has sent a heartbeat, so it is not frozen and will answer what it was handed. Any thread. */
    public void heard(String peerId) {
        outgoing.heard(peerId);
    }

    /** It is tried again at the next tick or with the next leader, unless there has been no leader for too long. */
    private void park(PendingProposal<R> proposal) {
        proposal.markNotAppended();
        String stopped = proposal.leaderStopped();
        String why = stopped.isEmpty()
                ? "no leader is known, or none that could be reached"
                : "the leader takes no proposals: " + stopped;
        parkOr(proposal, () -> new RaftException.NotLeader(why, null));
    }

    private void parkOr(PendingProposal<R> proposal, Supplier<RaftException> tooLate) {
        if (proposal.isDone()) {
            return; // withdrawn, or told in the meantime
        }
        long now = node.nanoTime();
        long patience = 2 * node.config().electionTimeout().toNanos();
        if (proposal.leaderlessForNanos(now) > patience || proposal.remainingNanos(now) <= 0) {
            refuse(proposal, tooLate.get());
        } else {
            parked.add(proposal);
        }
    }

    private void unpark() {
        incoming.addAll(parked);
        parked.clear();
    }

    /** Whether some are parked, or wait for a former leader. */
    public boolean awaitsTick() {
        return !parked.isEmpty() || outgoing.awaitsTick();
    }

    /** Whether no proposal has a time limit to be watched, as of the latest tick. */
    public boolean isIdle() {
        return !wasPending && parked.isEmpty() && drained() && guard.isIdle() && repairs.isIdle();
    }

    /** Once a tick: parked proposals are tried again, late ones told. */
    public void tick() {
        admission.tick();
        long now = node.nanoTime();
        appended.tick(now);
        outgoing.tick(now);
        guard.tick(now);
        repairs.tick(now);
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
    }

    /** The same while the node searches for its group: nobody leads. */
    public void tickWithoutGroup() {
        unpark();
        PendingProposal<R> submitted;
        while ((submitted = incoming.poll()) != null) {
            park(submitted);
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
}
