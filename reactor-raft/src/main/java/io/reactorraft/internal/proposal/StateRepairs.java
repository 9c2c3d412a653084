package io.reactorraft.internal.proposal;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.RaftException;
import io.reactorraft.codec.ExactCodec;
import io.reactorraft.internal.apply.Applier;
import io.reactorraft.internal.apply.EntryApplication;
import io.reactorraft.internal.context.GroupClock;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.request.Objection;
import io.reactorraft.internal.request.PendingProposal;
import io.reactorraft.internal.state.Machine;
import io.reactorraft.internal.state.PartState;
import io.reactorraft.internal.state.Wrapper;
import io.reactorraft.machine.PureMachine;
import io.reactorraft.proto.Payload;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * While the state of a {@link PureMachine} cannot be saved, the leader appends only a proposal after which it can. Other commands would
 * fill the disk, and a group with a store would acknowledge writes that no restart keeps.
 *
 * <p>To find out, the leader applies the proposal to its state and encodes the result, which is slow for a large state. So the proposals
 * are tried in rounds. Once a round has taken a heartbeat interval, it tries only the first command of each class, and refuses the others
 * at once. So ordinary writes do not crowd out the repair, which is usually of another class.
 *
 * <p><b>Threads.</b> Loop only. A round runs on a thread that may block. Its proposals wait in the {@link ProposalPipeline} meanwhile.
 */
final class StateRepairs {
    private static final Logger LOG = LoggerFactory.getLogger(StateRepairs.class);

    private final NodeContext node;
    private final Applier<?, ?> applier;
    private final GroupClock clock;
    private @Nullable List<PendingProposal<?>> joining; // the round that begins after this turn
    private boolean isTrying;

    StateRepairs(NodeContext node, Applier<?, ?> applier, GroupClock clock) {
        this.node = node;
        this.applier = applier;
        this.clock = clock;
    }

    /** Null unless the proposal must be tried before it is appended, or is refused. */
    @Nullable
    Objection objection(PendingProposal<?> proposal, long term) {
        Payload first = proposal.drafts().get(0);
        PartState part = applier.machines().find(first.getPart());
        if (part == null || !EntryApplication.isCommand(first)) {
            return null;
        }
        if (!part.unsaved().awaitsRepair()) {
            return node.settings().policy().keepsItsLog() ? null : Objection.refuse(refusalForOtherPart());
        }
        if (!isTrying) {
            isTrying = true;
            List<PendingProposal<?>> round = new ArrayList<>();
            joining = round;
            node.loop().post(core -> beginRound(round, term));
        }
        if (joining != null) {
            joining.add(proposal);
        }
        return Objection.waitForWork(
                () -> overloaded("the leader still tries whether commands repair a state that cannot be saved"));
    }

    /** A group without a lasting log saves all its state machines together, so it could keep the writes of none. */
    private @Nullable RaftException refusalForOtherPart() {
        if (applier.machines().whyUnsaved() == null) {
            return null;
        }
        return applier.machines()
                .all()
                .filter(other -> other.unsaved().awaitsRepair())
                .map(other ->
                        overloaded(other.unsaved().reason() + ". No other state is saved until that one is repaired"))
                .findFirst()
                .orElse(null);
    }

    /** The turn after the round looks at the waiting proposals again. */
    private void beginRound(List<PendingProposal<?>> round, long term) {
        joining = null;
        Set<PartState> repaired = new HashSet<>();
        Runnable work = () -> {
            try {
                applier.machines().calls().run(() -> tryAll(round, term, repaired));
            } finally {
                node.loop().post(core -> endRound(repaired));
            }
        };
        // By way of the timers, so that virtual time stays on its one thread.
        node.threads().timers().schedule(() -> RaftSchedulers.offTimers().schedule(work));
    }

    /** On the loop, so that the repair is the first of the waiting proposals to pass. */
    private void endRound(Set<PartState> repaired) {
        repaired.forEach(part -> part.unsaved().repairComes());
        isTrying = false;
    }

    private void tryAll(List<PendingProposal<?>> round, long term, Set<PartState> repaired) {
        long hurryNanos = node.nanoTime() + node.config().heartbeatInterval().toNanos();
        Set<Class<?>> tried = new HashSet<>();
        for (PendingProposal<?> proposal : round) {
            PartState part = Objects.requireNonNull(
                    applier.machines().find(proposal.drafts().get(0).getPart()));
            if (proposal.isDone() || repaired.contains(part) || !part.unsaved().awaitsRepair()) {
                continue;
            }
            Predicate<Class<?>> mayTry = type -> tried.add(type) || node.nanoTime() - hurryNanos < 0;
            if (repairs(part.machine(), proposal.drafts(), term, mayTry)) {
                repaired.add(part);
            } else if (part.unsaved().awaitsRepair()) {
                refuse(
                        proposal,
                        overloaded(part.unsaved().reason()
                                + ". The leader accepts only a command that repairs the state"));
            }
        }
    }

    @SuppressWarnings("unchecked") // the state machine takes its own commands
    private <S, C> boolean repairs(Machine<C, ?> machine, List<Payload> drafts, long term, Predicate<Class<?>> mayTry) {
        PureMachine<S, C, ?> pure = Objects.requireNonNull(Wrapper.find(machine.state(), PureMachine.class));
        try {
            List<Committed<C>> entries = drafts.stream()
                    .map(draft ->
                            Objects.requireNonNull(DryRun.likelyEntry(machine, draft, applier.view(), term, clock)))
                    .toList();
            if (!mayTry.test(entries.get(0).command().getClass())) {
                return false;
            }
            Codec<S> codec = pure.stateCodec();
            ByteBuffer bytes = codec.encode(after(pure, entries));
            return codec instanceof ExactCodec || codec.decode(bytes.asReadOnlyBuffer()) != null;
        } catch (Throwable unfit) { // nothing has changed, so even an error concerns this proposal alone
            LOG.trace("The command does not repair the state", unfit);
            return false;
        }
    }

    private static <S, C> S after(PureMachine<S, C, ?> pure, List<Committed<C>> entries) {
        S state = pure.state();
        try {
            for (Committed<C> entry : entries) {
                state = pure.apply(state, entry).state();
            }
        } catch (RaftException.Rejected rejected) {
            LOG.trace("A stream ends at a rejected command", rejected);
        }
        return state;
    }

    private RaftException overloaded(String why) {
        return new RaftException.Overloaded(why, node.config().electionTimeout());
    }

    private void refuse(PendingProposal<?> proposal, RaftException why) {
        if (proposal.refuse(why)) {
            node.record(Metric.PROPOSALS_REFUSED, 1);
        }
    }
}
