package io.reactorraft.internal.proposal;

import io.reactorraft.Committed;
import io.reactorraft.Consistency;
import io.reactorraft.RaftException;
import io.reactorraft.internal.apply.Applier;
import io.reactorraft.internal.context.GroupClock;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.read.Reader;
import io.reactorraft.internal.rollout.MemberVersions;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.internal.state.Machine;
import io.reactorraft.internal.state.Wrapper;
import io.reactorraft.machine.PureMachine;
import io.reactorraft.proto.Payload;
import io.reactorraft.replicated.RuntimeState;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/**
 * Keeps a command out of the log if the function of a {@link PureMachine} fails on it. In the log, such a command would be rejected, and
 * the release that fixes the function would accept it in a replay, and halt.
 *
 * <p>A trial guarantees nothing, since other commands may come before this one.
 *
 * <p><b>Threads.</b> Any. The first trial runs on the thread that has encoded the command, so that a command which passes it is not
 * overtaken.
 */
public final class DryRun<C> {
    private static final Logger LOG = LoggerFactory.getLogger(DryRun.class);

    private final NodeContext node;
    private final Machine<C, ?> machine;
    private final @Nullable PureMachine<?, C, ?> pure;
    private final Applier<?, ?> applier;
    private final Reader reader;
    private final GroupClock clock;
    private final LongSupplier term;

    @SuppressWarnings("unchecked") // the state machine takes its own commands
    public DryRun(
            NodeContext node,
            Machine<C, ?> machine,
            Applier<?, ?> applier,
            Reader reader,
            GroupClock clock,
            LongSupplier term) {
        this.node = node;
        this.machine = machine;
        this.pure = (PureMachine<?, C, ?>) Wrapper.find(machine.state(), PureMachine.class);
        this.applier = applier;
        this.reader = reader;
        this.clock = clock;
        this.term = term;
    }

    /** Subscribes to the proposal unless the command is refused. */
    <T> Mono<T> before(Payload draft, Mono<T> proposal) {
        return pure == null
                ? proposal
                : refusalOf(draft).flatMap(Mono::<T>error).switchIfEmpty(proposal);
    }

    /** Emits a refusal if the command fails twice. The second trial is a linearizable read, since this member's state may be stale. */
    Mono<RaftException.Rejected> refusalOf(Payload draft) {
        PureMachine<?, C, ?> function = pure;
        return Mono.defer(() ->
                function == null || node.lifecycle().refusal() != null || failure(function, draft) == null
                        ? Mono.empty()
                        : reader.<Throwable>read(Consistency.LINEARIZABLE, index -> failure(function, draft))
                                .map(this::refusal));
    }

    private @Nullable Throwable failure(PureMachine<?, C, ?> function, Payload draft) {
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        applier.machines().calls().run(() -> {
            try {
                Committed<C> entry = likelyEntry(machine, draft, applier.view(), term.getAsLong(), clock);
                if (entry != null) {
                    function.tryOut(entry);
                }
            } catch (Throwable ofFunction) { // nothing has changed, so even an error concerns this command alone
                failure.set(ofFunction);
            }
        });
        return failure.get();
    }

    /** The entry that the draft would become if it were applied next. Null if the codec cannot decode the command. */
    static <C> @Nullable Committed<C> likelyEntry(
            Machine<C, ?> machine, Payload draft, AppliedView view, long term, GroupClock clock) {
        int needed = Math.max(RuntimeState.FIRST_RULES, draft.getRulesVersion());
        int version = Math.max(needed, MemberVersions.inForce(view, machine.part()));
        try {
            C decoded = machine.commands().decode(draft.getBody().asReadOnlyByteBuffer());
            return new Committed<>(term, view.index() + 1, clock.estimate(), version, decoded);
        } catch (RuntimeException unusable) {
            return null;
        }
    }

    private RaftException.Rejected refusal(Throwable failure) {
        String failed = Machine.describe(machine.part()) + " failed on this command";
        LOG.error("{}: {}, so the command was not proposed", node.settings().logPrefix(), failed, failure);
        if (failure instanceof RaftException.Rejected explained) {
            return explained;
        }
        // The exception's message may quote the state, so it stays out of the text that clients may be shown.
        RaftException.Rejected refusal =
                RaftException.Rejected.failure(failure.getClass().getName(), true);
        refusal.addSuppressed(failure);
        return refusal;
    }
}
