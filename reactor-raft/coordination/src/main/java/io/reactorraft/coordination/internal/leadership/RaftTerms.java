package io.reactorraft.coordination.internal.leadership;

import io.reactorraft.Leadership;
import io.reactorraft.Role;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.ContextView;

/**
 * Feeds a {@link HeldLeadership} with the terms in which this instance leads its group. A leader that has lost the
 * group's lease in a database shows as a candidate in the same term. Thread-safe.
 *
 * @param leads whether this instance leads. An application's mock may answer only this question
 * @param changes replays the latest change, and then emits each change
 */
public record RaftTerms(
        BooleanSupplier leads, Supplier<Leadership> status, Flux<Leadership> changes, LeaderThreads threads)
        implements HeldLeadership.Feed {

    /** The run of a job, in the context of the publishers that the run calls. */
    private record Run(Tenure tenure, AtomicBoolean isOpen) {}

    @Override
    public boolean isHeld() {
        return leads.getAsBoolean();
    }

    /**
     * A publisher that is nested in a run shares the run's tenure. If an expired lease completed that publisher, the
     * run would succeed with half of its work done.
     */
    @Override
    public @Nullable Tenure tenure(ContextView context) {
        Run run = context.getOrDefault(Run.class, null);
        return run != null && run.isOpen.get() && run.tenure.lasts() ? run.tenure : present(() -> false);
    }

    /**
     * Cancels the run of a job when this instance steps down. The run outlasts an expired lease, so that a short outage
     * of the database cancels no run. That is safe because no other run can start while the run's session lasts, and
     * the end of that session cancels the run. Work that continues after the run needs the lease again.
     *
     * <p>A run that starts while this instance does not lead is not cancelled, because its firing is claimed, and no
     * other instance would run it. Its nested calls are skipped.
     */
    public <T> Flux<T> guardRun(Flux<T> work) {
        return Flux.defer(() -> {
            AtomicBoolean isOpen = new AtomicBoolean(true);
            Tenure tenure = present(isOpen::get);
            return tenure == null
                    ? work
                    : tenure.guard(work, threads)
                            .doFinally(signal -> isOpen.set(false))
                            .contextWrite(context -> context.put(Run.class, new Run(tenure, isOpen)));
        });
    }

    private @Nullable Tenure present(BooleanSupplier outlastsLease) {
        Leadership now = status.get();
        if (!now.leading()) {
            return null;
        }
        long term = now.term();
        LongPredicate isValid = token -> holds(status.get(), token, outlastsLease.getAsBoolean());
        // The replayed change is no loss if it is older than this tenure. But it may also be newer than the status.
        Mono<?> lost = changes.index((index, seen) -> !holds(seen, term, outlastsLease.getAsBoolean())
                        && (index > 0 || !isBefore(seen, term) || !isValid.test(term)))
                .any(isLoss -> isLoss);
        return new Tenure(term, isValid, lost, Schedulers.immediate(), Tenure.NO_PIN);
    }

    /**
     * Polls the status until a leadership that the changes have announced is over. The status may still show the
     * candidate that is about to lead, so that role counts as a loss only after the status has shown the leadership.
     */
    public static Mono<Void> lossByStatus(Supplier<Leadership> status, long term, LeaderThreads threads) {
        AtomicBoolean hasLed = new AtomicBoolean(holds(status.get(), term, false));
        return threads.afterLoss(() -> {
            Leadership now = status.get();
            if (holds(now, term, false)) {
                hasLed.set(true);
                return false;
            }
            return hasLed.get() || !isBefore(now, term);
        });
    }

    /** Returns whether a leadership in this term may still follow the state that was seen. */
    private static boolean isBefore(Leadership seen, long term) {
        return seen.term() < term || (seen.term() == term && seen.role() == Role.CANDIDATE);
    }

    private static boolean holds(Leadership seen, long term, boolean outlastsLease) {
        return seen.term() == term && (seen.leading() || (outlastsLease && seen.role() == Role.CANDIDATE));
    }
}
