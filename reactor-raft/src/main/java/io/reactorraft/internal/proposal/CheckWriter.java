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

    /** On a host, a check that is due waits until then for the next write, with which it shares an fsync and a packet. */
    static final Duration DELAY_ON_A_HOST = Duration.ofSeconds(3);

    private final NodeContext node;
    private final Applier<?, ?> applier;
    private final OutcomeChecks checks;
    private final EntrySizeLimit limit;
    private final Supplier<Leadership> shown;
    private final long patienceNanos;
    private @Nullable Written latest;
    private long seenIndex;

    /** Since when there has been something to check. */
    private @Nullable Long waitingNanos;

    private record Written(long term, long index, boolean isCutShort) {}

    public CheckWriter(NodeContext node, Applier<?, ?> applier, EntrySizeLimit limit, Supplier<Leadership> shown) {
        this.node = node;
        this.applier = applier;
        this.checks = applier.application().checks();
        this.limit = limit;
        this.shown = shown;
        this.patienceNanos = (node.share() == null ? DELAY : DELAY_ON_A_HOST).toNanos();
    }

    /** Once a tick, while this node leads. Only one check is under way at a time. */
    public void tick(RawNode core) {
        if (!mayWrite(core)) {
            return;
        }
        Written last = latest;
        if (!checks.hasNext(applier.view())) {
            waitingNanos = null;
        } else if (waitingNanos == null && (last == null || !last.isCutShort)) {
            waitingNanos = node.nanoTime();
        } else if (waitingNanos == null || node.nanoTime() - waitingNanos >= patienceNanos) {
            write(core);
        }
    }

    /** In each turn, after the proposals. */
    public void joinWrite(RawNode core) {
        Long since = waitingNanos;
        boolean hasAppended = core.lastIndex() != seenIndex;
        if (hasAppended
                && since != null
                && node.share() != null
                && node.nanoTime() - since >= DELAY.toNanos()
                && mayWrite(core)) {
            write(core);
        }
        seenIndex = core.lastIndex();
    }

    /** The last state that a stop saves must cover the whole log. */
    private boolean mayWrite(RawNode core) {
        Written last = latest;
        boolean isUnderWay =
                last != null && last.term == core.term() && applier.view().index() < last.index;
        return !isUnderWay && node.lifecycle().refusal() == null;
    }

    /** The time until {@link #tick} appends a check, unless something else happens. */
    public long nanosUntilDue() {
        Long since = waitingNanos;
        return since == null || !shown.get().leading()
                ? Long.MAX_VALUE
                : Math.max(0, since + patienceNanos - node.nanoTime());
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
