package io.reactorraft.internal.proposal;

import com.google.protobuf.ByteString;
import io.reactorraft.RaftException;
import io.reactorraft.core.RawNode;
import io.reactorraft.core.StoreGate;
import io.reactorraft.internal.apply.Applier;
import io.reactorraft.internal.apply.ApplierHalt;
import io.reactorraft.internal.context.GroupClock;
import io.reactorraft.internal.context.GroupLease;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.request.Objection;
import io.reactorraft.internal.request.PendingProposal;
import io.reactorraft.proto.Payload;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this leader can append a proposal now, and completes its entries.
 *
 * <p><b>Threads.</b> Loop only.
 */
final class LeaderAdmission {
    /** Bytes appended in one turn, above which no further proposal joins. */
    static final long MAX_BATCH_BYTES = 4L << 20;

    private final NodeContext node;
    private final Applier<?, ?> applier;
    private final ProposalBudget budget;
    private final SkipCheck skips;
    private final StateRepairs repairs;
    private final @Nullable LogBackpressure pace; // of a temporary log
    private @Nullable ApplierHalt halt;
    private ApplierHalt.@Nullable UndoCheck undoCheck;
    private long haltedNanos;
    private GroupLease.@Nullable NoWrites noWrites;

    LeaderAdmission(
            NodeContext node,
            MemberDirectory members,
            Applier<?, ?> applier,
            GroupClock clock,
            ProposalBudget budget,
            LongSupplier logBound) {
        this.node = node;
        this.applier = applier;
        this.budget = budget;
        this.skips = new SkipCheck(node, members);
        this.repairs = new StateRepairs(node, applier, clock);
        this.pace = node.services().log().isTemporary()
                ? new LogBackpressure(logBound, node::nanoTime, node.config().electionTimeout())
                : null;
    }

    /** While the applier is halted, a leader appends nothing but the entry that frees it. */
    void detectHalt() {
        ApplierHalt now = applier.halt();
        ApplierHalt.UndoCheck known = applier.undoCheck();
        undoCheck = known != null && known.from().equals(now) ? known : null;
        if (!Objects.equals(now, halt)) {
            halt = now;
            haltedNanos = node.nanoTime();
            if (now != null) {
                applier.appended().applierHalted(now);
            }
        }
    }

    /** Once a turn, so that no write overtakes an earlier one that waits for the store. */
    void askStore(long term) {
        noWrites = node.lease().whyNoWrites(term);
    }

    /** Bytes that this turn may append. Nothing waits that is going to be refused. */
    long room(RawNode core) {
        if (pace == null || halt != null) {
            return MAX_BATCH_BYTES;
        }
        long room = pace.room(core.term(), applier.view());
        return room <= 0 && node.services().log().isFull() ? 1 : room;
    }

    void appended(RawNode core, List<ByteString> entries) {
        if (pace != null) {
            pace.appended(
                    core.term(),
                    core.lastIndex(),
                    entries.stream().mapToLong(ByteString::size).sum());
        }
    }

    /** Why the proposal must not be appended now; null if it may. */
    @Nullable
    Objection objection(PendingProposal<?> proposal, RawNode core, boolean isDiskFull) {
        Payload first = proposal.drafts().get(0);
        boolean isSkip = first.getKind() == Payload.Kind.SKIP;
        RaftException refusal = isSkip ? objectionToSkip(first) : objectionToOthers(isDiskFull);
        if (refusal != null) {
            return Objection.refuse(refusal);
        }
        if (isSkip && undoCheck == null) {
            return Objection.waitForGroup(() -> budget.overloaded("the leader still reads its latest snapshot"));
        }
        if (core.isTransferring()) { // a planned handover must not fail a request
            return Objection.waitForGroup(() -> budget.overloaded("the leader still hands its leadership over"));
        }
        if (halt == null && !node.lease().holds(core.term())) {
            return Objection.waitForGroup(() -> budget.overloaded(node.lease().whyNotHeld()));
        }
        GroupLease.NoWrites ofStore = noWrites;
        if (halt == null && ofStore != null && StoreGate.mustBeStored(first)) {
            return ofStore.isBrief()
                    ? Objection.waitForWork(() -> budget.overloaded(ofStore.reason()))
                    : Objection.refuse(budget.overloaded(ofStore.reason()));
        }
        return repairs.objection(proposal, core.term());
    }

    private @Nullable RaftException objectionToSkip(Payload skip) {
        RaftException objection = skips.objection(skip, halt, node.nanoTime() - haltedNanos);
        return objection != null || undoCheck == null ? objection : skips.objectionToUndo(skip, undoCheck);
    }

    private @Nullable RaftException objectionToOthers(boolean isDiskFull) {
        if (halt != null) {
            return halt.refusal();
        }
        return isDiskFull
                ? budget.diskFull(node.settings().id(), node.services().log().whyFull())
                : null;
    }

    Payload completed(Payload proposed) {
        if (proposed.getKind() == Payload.Kind.SKIP) {
            return proposed.toBuilder()
                    .setKind(Payload.Kind.UNDO)
                    .clearHalted()
                    .addAllHalted(skips.halted(proposed.getSkippedIndex()))
                    .build();
        }
        return proposed.getSessionId() > 0
                ? proposed.toBuilder().setStands(true).build()
                : proposed;
    }
}
