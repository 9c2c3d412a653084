package io.reactorraft.spring.boot.internal.leader;

import io.reactorraft.Leadership;
import io.reactorraft.Role;
import io.reactorraft.spring.RaftLeadership;
import io.reactorraft.spring.boot.internal.runs.OwnThreads;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

/**
 * The group's leadership as the reactive run of a remembered job needs it. Unlike {@link GroupLeadership}, it outlasts
 * a lapse of the group's lease in a database, so that a short outage of the database cancels no run. The run is still
 * cancelled when this instance steps down.
 *
 * <p>A leader without its lease shows as a candidate in the same term. Its run may safely go on, because no other run
 * can begin while the run's session lasts, and the end of that session cancels the run. {@code RememberedJobs} creates
 * one object for each run. Thread-safe.
 */
public final class RunLeadership implements RequiredLeadership {
    private final RaftLeadership leadership;
    private final long term;

    /**
     * Whether the run has ended. Work that outlasts the run needs the lease again, since no session would cancel it.
     */
    private volatile boolean isOver;

    private RunLeadership(RaftLeadership leadership, long term) {
        this.leadership = leadership;
        this.term = term;
    }

    /**
     * Returns an operator that cancels a new run when this instance steps down, or null if this instance does not lead.
     */
    public static @Nullable UnaryOperator<Flux<Object>> ofNewRun(RaftLeadership leadership) {
        Leadership now = leadership.current();
        if (!now.leading()) {
            return null;
        }
        RunLeadership own = new RunLeadership(leadership, now.term());
        return run -> own.guard(run)
                .doFinally(signal -> own.isOver = true)
                .contextWrite(context -> context.put(RunLeadership.class, own));
    }

    /**
     * Returns the run's leadership for a publisher that is nested in a run, and otherwise the guard's leadership. If a
     * lapsed lease completed the nested publisher, the run would succeed with half of its work done.
     */
    static RequiredLeadership orElse(ContextView context, RequiredLeadership ofTheGuard) {
        RunLeadership run = context.getOrDefault(RunLeadership.class, null);
        return run != null && ofTheGuard instanceof GroupLeadership && run.isHeld() && !run.isOver ? run : ofTheGuard;
    }

    @Override
    public boolean isHeld() {
        return isHeldIn(leadership.current());
    }

    private boolean isHeldIn(Leadership seen) {
        return seen.term() == term && (seen.leading() || (seen.role() == Role.CANDIDATE && !isOver));
    }

    @Override
    public @Nullable UnaryOperator<Flux<Object>> untilLoss() {
        return isHeld() ? this::guard : null;
    }

    /**
     * Cancels the work at the loss. It also polls the status, because the thread that emits the changes may be busy.
     */
    private Flux<Object> guard(Flux<Object> work) {
        return work.takeUntilOther(loss()).takeUntilOther(OwnThreads.afterLoss(() -> !isHeld()));
    }

    /**
     * Emits at the loss. The stream first replays its latest change, which is no loss if it is from an earlier term.
     */
    private Mono<?> loss() {
        return leadership
                .changes()
                .index()
                .filter(change -> !isHeldIn(change.getT2())
                        && (change.getT1() > 0 || change.getT2().term() >= term || !isHeld()))
                .next();
    }
}
