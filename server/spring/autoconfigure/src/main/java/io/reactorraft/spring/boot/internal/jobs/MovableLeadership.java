package io.reactorraft.spring.boot.internal.jobs;

import io.reactorraft.coordination.Election;
import io.reactorraft.coordination.Grant;
import io.reactorraft.spring.boot.internal.leader.NamedCandidate;
import io.reactorraft.spring.boot.internal.leader.RequiredLeadership;
import io.reactorraft.spring.boot.internal.runs.OwnThreads;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/**
 * A named leadership that remembered jobs share with ordinary {@code @LeaderOnly} calls. Each call pins the leadership,
 * so that it is not moved to another instance during the call.
 *
 * <p>The coordination moves the leaderships of jobs in order to spread the jobs, but never while
 * {@link Election#whileLeader} runs. So each call subscribes to {@code whileLeader} for its own duration.
 * {@link RememberedJobs} puts this class into the guard of the name. Thread-safe.
 */
record MovableLeadership(Election election) implements RequiredLeadership {

    @Override
    public boolean isHeld() {
        return election.grant().isPresent();
    }

    @Override
    public @Nullable Disposable hold() {
        Optional<Grant> grant = election.grant();
        return grant.isEmpty() ? null : pin(grant, Sinks.empty());
    }

    @Override
    public @Nullable UnaryOperator<Flux<Object>> untilLoss() {
        Optional<Grant> grant = election.grant();
        return grant.isEmpty() ? null : work -> Flux.defer(() -> untilLoss(grant, work));
    }

    private Flux<Object> untilLoss(Optional<Grant> grant, Flux<Object> work) {
        Sinks.Empty<Void> lost = Sinks.empty();
        Disposable pin = pin(grant, lost);
        return pin == null
                ? Flux.empty()
                : new NamedCandidate.Term(grant.orElseThrow(), lost)
                        .guard(work)
                        .takeUntilOther(OwnThreads.afterLoss(() -> !grant.equals(election.grant())))
                        .doFinally(signal -> pin.dispose());
    }

    /** Pins the leadership until the result is disposed of. Returns null if the grant has ended meanwhile. */
    private @Nullable Disposable pin(Optional<Grant> grant, Sinks.Empty<Void> lost) {
        Disposable pin = election.whileLeader(same -> Flux.never().doOnCancel(lost::tryEmitEmpty))
                .subscribe(nothing -> {}, failed -> lost.tryEmitEmpty());
        if (grant.equals(election.grant())) {
            return pin;
        }
        pin.dispose();
        return null;
    }
}
