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
 * The group's leadership in one term, as the claimed run of a job needs it. A leader without its lease is a candidate in the same term, and
 * its run goes on: no other run can begin while the run's session lasts, and the end of that session cancels the run. Thread-safe.
 */
public final class RunLeadership implements RequiredLeadership {
    private final RaftLeadership leadership;
    private final long term;
    private volatile boolean isOver; // work that outlasts the run has no session that would end it

    private RunLeadership(RaftLeadership leadership, long term) {
        this.leadership = leadership;
        this.term = term;
    }

    /** Lets a run that begins now go on until this instance steps down. Null: this instance does not lead. */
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

    /** What a publisher needs that a run may have called. If a lapsed lease ended that publisher, the run would succeed half done. */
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

    /** The status is looked at, too, because the thread that shows the changes may be busy. */
    private Flux<Object> guard(Flux<Object> work) {
        return work.takeUntilOther(loss()).takeUntilOther(OwnThreads.afterLoss(() -> !isHeld()));
    }

    /** The first change is the one shown last, which may be from an earlier term. */
    private Mono<?> loss() {
        return leadership
                .changes()
                .index()
                .filter(change -> !isHeldIn(change.getT2())
                        && (change.getT1() > 0 || change.getT2().term() >= term || !isHeld()))
                .next();
    }
}
