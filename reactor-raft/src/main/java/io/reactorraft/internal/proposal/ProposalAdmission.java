package io.reactorraft.internal.proposal;

import io.reactorraft.RaftException;
import io.reactorraft.internal.apply.Applier;
import io.reactorraft.internal.apply.ApplierHalt;
import io.reactorraft.internal.apply.PendingProposal;
import io.reactorraft.internal.apply.ProposalBudget;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.proto.Payload;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Decides whether a proposal may be appended or forwarded, and completes its entries. Loop only. */
final class ProposalAdmission {
    private final NodeContext node;
    private final Applier<?, ?> applier;
    private final ProposalBudget budget;
    private final EntryLimit entryLimit;
    private final SkipCheck skips;
    private final FirstCommands firstCommands;
    private @Nullable ApplierHalt halt;
    private ApplierHalt.@Nullable WayBack wayBack;
    private long haltedNanos;

    ProposalAdmission(
            NodeContext node,
            MemberDirectory members,
            Applier<?, ?> applier,
            ProposalBudget budget,
            EntryLimit entryLimit) {
        this.node = node;
        this.applier = applier;
        this.budget = budget;
        this.entryLimit = entryLimit;
        this.skips = new SkipCheck(node, members);
        this.firstCommands = new FirstCommands(node, members, applier::view);
    }

    void tick() {
        firstCommands.listen();
    }

    boolean isHalted() {
        return halt != null;
    }

    /** A skip waits until the halted applier knows whether it can undo the entry. */
    boolean delaysSkip(PendingProposal<?> proposal) {
        return wayBack == null && proposal.drafts().get(0).getKind() == Payload.Kind.SKIP;
    }

    /** While the applier is halted, a leader appends nothing but the entry that frees it. */
    void detectHalt() {
        ApplierHalt now = applier.halt();
        ApplierHalt.WayBack known = applier.wayBack();
        wayBack = known != null && known.from().equals(now) ? known : null;
        if (!Objects.equals(now, halt)) {
            halt = now;
            haltedNanos = node.nanoTime();
            if (now != null) {
                applier.appended().applierHalted(now);
            }
        }
    }

    /** Returns why a leader must not append the proposal, or null. {@code ended} is set once the node is stopping. */
    @Nullable
    RaftException objection(PendingProposal<?> proposal, @Nullable RaftException ended, boolean isDiskFull) {
        if (ended != null && !proposal.forwarded()) {
            return ended;
        }
        Payload first = proposal.drafts().get(0);
        ApplierHalt halted = halt;
        if (first.getKind() == Payload.Kind.SKIP) {
            return objectionToSkip(first);
        }
        if (halted != null) {
            return halted.refusal();
        }
        RaftException early = tooEarly(first, node.settings().id());
        if (early != null) {
            return early;
        }
        for (Payload draft : proposal.drafts()) {
            RaftException.Rejected tooLarge = entryLimit.objection(EntryLimit.bytes(draft));
            if (tooLarge != null) {
                return tooLarge;
            }
        }
        return isDiskFull
                ? budget.diskFull(node.settings().id(), node.services().log().whyFull())
                : null;
    }

    private @Nullable RaftException objectionToSkip(Payload skip) {
        RaftException objection = skips.objection(skip, halt, node.nanoTime() - haltedNanos);
        return objection != null || wayBack == null ? objection : skips.objectionToUndo(skip, wayBack);
    }

    @Nullable
    RaftException tooEarly(Payload first, String leaderId) {
        return first.getKind() == Payload.Kind.COMMAND ? firstCommands.objection(leaderId) : null;
    }

    Payload completed(Payload proposed) {
        Payload draft = proposed;
        if (proposed.getKind() == Payload.Kind.SKIP) {
            draft = proposed.toBuilder()
                    .setKind(Payload.Kind.UNDO)
                    .clearHalted()
                    .addAllHalted(skips.halted(proposed.getSkippedIndex()))
                    .build();
        } else if (proposed.getSessionId() > 0) {
            draft = proposed.toBuilder().setStands(true).build();
        }
        return draft;
    }
}
