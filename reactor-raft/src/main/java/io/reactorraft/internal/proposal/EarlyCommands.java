package io.reactorraft.internal.proposal;

import io.reactorraft.RaftException;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.proto.Payload;
import java.util.List;
import java.util.function.Supplier;

/**
 * Keeps commands of a part back until the group has the part. {@link SettingsAgreement} has it begin once all members know it. A member
 * that does not would halt in front of the command.
 *
 * <p><b>Threads.</b> Loop only.
 */
final class EarlyCommands {
    private final NodeContext node;
    private final Supplier<AppliedView> applied;
    private final KnownRules rules;

    EarlyCommands(NodeContext node, Supplier<AppliedView> applied, KnownRules rules) {
        this.node = node;
        this.applied = applied;
        this.rules = rules;
    }

    /** Whether this command must not be appended here, or handed to this leader, yet. */
    boolean isEarly(Payload command, String leaderId) {
        String part = command.getPart();
        return !part.isEmpty()
                && applied.get().parts().getOrDefault(part, 0) == 0
                && (leaderId.equals(node.settings().id()) || !rules.knows(leaderId, part)); // or the leader checks
    }

    /** What it is told once it has waited for too long. */
    RaftException.Overloaded refusal(Payload command) {
        String part = command.getPart();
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
