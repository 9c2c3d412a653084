package io.reactorraft.internal.proposal;

import io.reactorraft.Leadership;
import io.reactorraft.core.RaftRole;
import io.reactorraft.core.RawNode;
import io.reactorraft.core.StepOutcome;
import io.reactorraft.internal.apply.Applier;
import io.reactorraft.internal.check.OutcomeChecks;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.rollout.EntrySizeLimit;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.proto.Check;
import io.reactorraft.proto.Payload;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Has a leader append what its state machines have decided, for the members to compare. See {@link OutcomeChecks}.
 *
 * <p>A check goes straight to the core. Nobody waits for it, and it must not take the room of a proposal. It has no time stamp, so it
 * moves no time and ends no session.
 *
 * <p><b>Threads.</b> Loop only.
 */
public final class CheckWriter {

    /** How long commands wait for their check, so that one check covers many. A check that could not cover all is continued at once. */
    static final Duration DELAY = Duration.ofSeconds(1);

    private final NodeContext node;
    private final Applier<?, ?> applier;
    private final OutcomeChecks checks;
    private final EntrySizeLimit limit;
    private final Supplier<Leadership> shown;
    private @Nullable Written latest;

    /** Since when there has been something to check. */
    private @Nullable Long waitingNanos;

    private record Written(long term, long index, boolean isCutShort) {}

    public CheckWriter(NodeContext node, Applier<?, ?> applier, EntrySizeLimit limit, Supplier<Leadership> shown) {
        this.node = node;
        this.applier = applier;
        this.checks = applier.application().checks();
        this.limit = limit;
        this.shown = shown;
    }

    /** Once a tick, while this node leads. Only one check is under way at a time. */
    public void tick(RawNode core) {
        if (node.lifecycle().refusal() != null) { // the last state that a stop saves must cover the whole log
            return;
        }
        Written last = latest;
        if (last != null && last.term == core.term() && applier.view().index() < last.index) {
            return;
        }
        if (!checks.hasNext(applier.view())) {
            waitingNanos = null;
        } else if (waitingNanos == null && (last == null || !last.isCutShort)) {
            waitingNanos = node.nanoTime();
        } else if (waitingNanos == null || node.nanoTime() - waitingNanos >= DELAY.toNanos()) {
            write(core);
        }
    }

    /** Whether no command waits for its check. */
    public boolean isIdle() {
        return waitingNanos == null || !shown.get().leading();
    }

    /** Appends a check now if there is something to say. */
    public void write(RawNode core) {
        Leadership now = shown.get(); // a leader is shown once it has applied the checks of earlier leaders
        boolean leads = core.role() == RaftRole.LEADER && now.leading() && now.term() == core.term();
        if (!leads || core.isTransferring() || applier.halt() != null) {
            return;
        }
        AppliedView view = applier.view();
        if (!checks.hasNext(view) || node.services().log().isFull()) {
            return;
        }
        Check check = checks.next(view);
        Payload entry = Payload.newBuilder()
                .setKind(Payload.Kind.SETTING)
                .setCheck(check)
                .build();
        if (limit.objection(List.of(entry)) != null
                || core.propose(List.of(entry.toByteString())) != StepOutcome.TAKEN) {
            return;
        }
        boolean isCutShort = check.getLast() - check.getAfter() == OutcomeChecks.MAX_CHECKED_ENTRIES;
        latest = new Written(core.term(), core.lastIndex(), isCutShort);
        waitingNanos = null;
    }
}
