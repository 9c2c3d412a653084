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
 * Requests the lock that each run of a job holds, and decides when a {@link JobRun} may let go of that lock.
 *
 * <p>Work that cannot be cancelled, such as a blocking method, may outlast its session and so lose the lock. This class
 * then takes the lock again, so that further firings wait for the work, and so that an operator can free a run that
 * hangs. Thread-safe.
 */
record RunLock(String job, LockOwner owner, Workers workers) {
    private static final Logger LOG = LoggerFactory.getLogger(RunLock.class);

    /** The wait before a lost lock is taken again. Work that can be cancelled has ended by then. */
    private static final Duration CANCEL_TIME = Duration.ofSeconds(1);

    /**
     * How long the release of the lock waits for an outcome that is being sent. The release closes the run, and an
     * outcome that arrives afterwards needs version 4 of the rules.
     */
    private static final Duration OUTCOME_LEAD = Duration.ofMillis(200);

    LockRequest ask() {
        return owner.submit(new LockRequest(Kind.LOCK, JobMemory.lockOf(job), AcquireTimeout.UNLIMITED, null));
    }

    /**
     * Completes when the lock may be released: the work has ended, or an operator has freed the lock and the session's
     * time is over.
     *
     * @param sendOutcome is called when the work has ended. A lost lock is taken again until the returned {@code Mono}
     *     completes, so that no other owner claims a run before the outcome has arrived
     */
    Mono<Void> over(LockedWork<?> work, Supplier<Mono<Void>> sendOutcome) {
        Sinks.Empty<Void> over = Sinks.empty();
        Mono<Void> releaseSoon = Mono.delay(OUTCOME_LEAD, workers.owner())
                .doOnNext(due -> over.tryEmitEmpty())
                .then(Mono.never());
        Mono<Void> sent = work.ended().then(Mono.defer(sendOutcome).or(releaseSoon));
        Mono.firstWithSignal(sent, Mono.defer(() -> lost(work.request())).flatMap(this::freed))
                .subscribe(nothing -> {}, over::tryEmitError, over::tryEmitEmpty);
        return over.asMono();
    }

    private static Mono<LockRequest> lost(LockRequest claim) {
        return claim.lost().thenReturn(claim);
    }

    /** Takes the lock again after each loss. Completes only if an operator has freed this very lock. */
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
