package io.reactorraft.internal.rollout;

import io.reactorraft.RaftException;
import io.reactorraft.internal.apply.EntryApplication;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.request.PendingProposal;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.internal.state.Machine;
import io.reactorraft.proto.Payload;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;

/**
 * Keeps a command back until the group has its part, and follows the version that its draft names. {@link SettingsAgreement} brings both
 * about once all members know them. A member that does not would halt in front of the command.
 *
 * <p><b>Threads.</b> Loop only.
 */
final class RequiredVersionCheck {
    private final NodeContext node;
    private final Supplier<AppliedView> applied;
    private final MemberVersions rules;

    RequiredVersionCheck(NodeContext node, Supplier<AppliedView> applied, MemberVersions rules) {
        this.node = node;
        this.applied = applied;
        this.rules = rules;
    }

    /** Whether the commands of this proposal, which are all of one part, must not be appended here, or handed to this leader, yet. */
    boolean isEarly(List<Payload> drafts, String leaderId) {
        String part = drafts.get(0).getPart();
        boolean leads = leaderId.equals(node.settings().id());
        if (lacks(part) && (leads || !rules.knows(leaderId, part))) { // or the leader checks
            return true;
        }
        return leads && awaitedVersion(drafts) > 0;
    }

    private boolean lacks(String part) {
        return !part.isEmpty() && MemberVersions.inForce(applied.get(), part) == 0;
    }

    /** The highest version that one of the commands needs, if that is not in force; else 0. */
    private int awaitedVersion(List<Payload> drafts) {
        int needed = 0;
        for (Payload draft : drafts) {
            if (EntryApplication.isCommand(draft)) {
                needed = Math.max(needed, draft.getRulesVersion());
            }
        }
        return needed > 0
                        && needed
                                > MemberVersions.inForce(
                                        applied.get(), drafts.get(0).getPart())
                ? needed
                : 0;
    }

    /** Of each of these proposals that still waits for a version, a draft that names its part and that version. */
    List<Payload> awaitingVersions(Collection<? extends PendingProposal<?>> proposals) {
        List<Payload> awaiting = new ArrayList<>();
        for (PendingProposal<?> proposal : proposals) {
            int version = proposal.isDone() ? 0 : awaitedVersion(proposal.drafts());
            if (version > 0) {
                String part = proposal.drafts().get(0).getPart();
                awaiting.add(Payload.newBuilder()
                        .setPart(part)
                        .setRulesVersion(version)
                        .build());
            }
        }
        return awaiting;
    }

    /** What the proposal is told once it has waited for too long. */
    RaftException.Overloaded refusal(List<Payload> drafts) {
        String part = drafts.get(0).getPart();
        int version = awaitedVersion(drafts);
        if (version == 0) {
            return refusalWithout(part);
        }
        List<String> lacking = rules.knowNoLater(part, version - 1);
        String why = lacking.isEmpty()
                ? "All members know that version; try again shortly"
                : "These members do not know that version, or cannot be reached: " + String.join(", ", lacking)
                        + ". Try again once they run the present program, or remove those that are gone";
        return new RaftException.Overloaded(
                "the command needs version " + version + " of " + Machine.describe(part)
                        + ", and the group follows version " + MemberVersions.inForce(applied.get(), part) + ". " + why,
                node.config().electionTimeout());
    }

    private RaftException.Overloaded refusalWithout(String part) {
        List<String> lacking = rules.knowNoLater(part, 0);
        return new RaftException.Overloaded(
                "the group does not have the part '" + part + "' yet. "
                        + (lacking.isEmpty()
                                ? "All members know it, and the group is about to begin with it"
                                : "These members do not know it, or cannot be reached: " + String.join(", ", lacking)
                                        + ". Restart them with the present program, or remove those that are gone"),
                node.config().electionTimeout());
    }
}
