package io.reactorraft.coordination.internal.job;

import io.reactorraft.coordination.internal.session.AcquireTimeout;
import io.reactorraft.coordination.internal.session.LockOwner;
import io.reactorraft.coordination.internal.session.LockRequest;
import io.reactorraft.coordination.internal.session.LockedWork;
import io.reactorraft.coordination.internal.state.JobMemory;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.proto.Kind;
import java.time.Duration;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * The lock that the runs of one job hold. Work that cannot be cancelled may outlast its session. Such work takes the lock again, so that
 * further firings wait for it and an operator can free it.
 */
record RunLock(String job, LockOwner owner, Workers workers) {
    private static final Logger LOG = LoggerFactory.getLogger(RunLock.class);

    /** Work that can be cancelled has ended by then. */
    private static final Duration CANCEL_TIME = Duration.ofSeconds(1);

    /** The release closes the run, so an outcome that is on its way gets this lead. In time, the outcome needs no version 4 of the rules. */
    private static final Duration OUTCOME_LEAD = Duration.ofMillis(200);

    LockRequest ask() {
        return owner.claim(new LockRequest(Kind.LOCK, JobMemory.lockOf(job), AcquireTimeout.UNLIMITED, null));
    }

    /**
     * Completes once the work has ended, or an operator has freed its lock and the session's time is over.
     *
     * @param sendOutcome is called when the work has ended. A lock that was lost is taken again until the result completes, so that no
     *     other owner claims a run before the outcome has come
     */
    Mono<Void> over(LockedWork<?> work, Supplier<Mono<Void>> sendOutcome) {
        Sinks.Empty<Void> over = Sinks.empty();
        Mono<Void> releaseSoon = Mono.delay(OUTCOME_LEAD, workers.owner())
                .doOnNext(due -> over.tryEmitEmpty())
                .then(Mono.never());
        Mono<Void> sent = work.ended().then(Mono.defer(sendOutcome).or(releaseSoon));
        Mono.firstWithSignal(sent, Mono.defer(() -> lost(work.claim())).flatMap(this::freed))
                .subscribe(nothing -> {}, over::tryEmitError, over::tryEmitEmpty);
        return over.asMono();
    }

    private static Mono<LockRequest> lost(LockRequest claim) {
        return claim.lost().thenReturn(claim);
    }

    private Mono<Void> freed(LockRequest lost) {
        Mono<Void> lockAgain = Mono.delay(CANCEL_TIME, workers.owner())
                .then(Mono.using(this::ask, RunLock::lost, owner::release))
                .flatMap(this::freed);
        return owner.graceIfFreed(lost)
                .flatMap(grace -> Mono.delay(grace, workers.owner()))
                .doOnNext(over -> LOG.warn("The job '{}' goes on beside a run that was freed and has not ended", job))
                .switchIfEmpty(lockAgain.cast(Long.class))
                .then();
    }
}
