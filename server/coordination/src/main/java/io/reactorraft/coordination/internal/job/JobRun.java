package io.reactorraft.coordination.internal.job;

import io.reactorraft.coordination.Firing;
import io.reactorraft.coordination.Grant;
import io.reactorraft.coordination.JobEvent;
import io.reactorraft.coordination.JobTurn;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.session.LockOwner;
import io.reactorraft.coordination.internal.session.LockRequest;
import io.reactorraft.coordination.internal.session.LockedWork;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.proto.JobCommand;
import io.reactorraft.coordination.proto.JobFinish;
import io.reactorraft.coordination.proto.RunOutcome;
import io.reactorraft.coordination.proto.StoredJob;
import io.reactorraft.coordination.proto.StoredRun;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * One try to run a job: takes the job's lock, waits for its turn, claims a firing, runs the work, records the outcome, and releases the
 * lock. If the session is lost on the way, the work is cancelled, and the group finds the run broken off. An outcome that the work has
 * reached all the same goes to {@link LateOutcomes}. Thread-safe.
 */
final class JobRun {
    private static final Duration TURN_PAUSE = Duration.ofSeconds(1);

    private final JobPlan plan;
    private final RunLock lock;
    private final JobTurn turn;
    private final LockOwner owner;
    private final Workers workers;
    private final JobLink link;
    private final JobEvents events;
    private final Function<? super Firing, ? extends Publisher<?>> work;
    private final AtomicBoolean decided = new AtomicBoolean();
    private final AtomicReference<@Nullable JobFinish> outcome = new AtomicReference<>(); // the first one counts
    private final Disposable.Swap timer = Disposables.swap();
    private volatile @Nullable Firing firing;
    private volatile @Nullable Begun begun;
    private volatile boolean isCalled;
    private volatile boolean isCancelled;
    private volatile boolean isRecorded;

    private record Begun(StoredRun run, long nanos) {}

    JobRun(
            JobPlan plan,
            LockOwner owner,
            Workers workers,
            JobLink link,
            JobEvents events,
            Function<? super Firing, ? extends Publisher<?>> work) {
        this.plan = plan;
        this.lock = new RunLock(link.id(), owner, workers);
        this.turn = plan.job().turns().get();
        this.owner = owner;
        this.workers = workers;
        this.link = link;
        this.events = events;
        this.work = work;
    }

    /**
     * Emits the group's last answer once the lock is released, or nothing if the job must be asked for anew.
     *
     * @param due asked once the turn has begun, which may be much later; anything but a begin ends the try
     */
    Mono<JobLink.Reply> start(StoredJob known, Supplier<JobCommand.@Nullable Builder> due) {
        return withLock((held, grant) -> turn.begin()
                .flatMap(hasBegun -> hasBegun
                        ? claim(held, grant, known, due.get())
                        : Mono.delay(TURN_PAUSE, workers.owner()).then(Mono.empty())));
    }

    /** Completes once the open run of another try has ended. */
    Mono<JobLink.Reply> awaitOpenRun() {
        return withLock((held, grant) -> Mono.empty());
    }

    private Mono<JobLink.Reply> withLock(BiFunction<LockedWork<Object>, Grant, Mono<JobLink.Reply>> action) {
        return Mono.usingWhen(
                Mono.fromSupplier(this::askForLock),
                held -> held.claim()
                        .granted()
                        .publishOn(workers.signals())
                        .flatMap(grant -> action.apply(held, grant))
                        .takeUntilOther(held.lost()),
                held -> lock.over(held, this::keepUnrecordedOutcome).then(Mono.defer(() -> release(held))));
    }

    private Mono<Void> release(LockedWork<Object> held) {
        timer.dispose();
        Mono<Void> released = owner.release(held.claim());
        turn.end();
        return released;
    }

    /** Whether the try has begun to claim a firing. */
    boolean isDecided() {
        return decided.get();
    }

    /** Keeps a try that still waits for the lock or its turn from claiming anything. Answers false if it is too late for that. */
    boolean abandon() {
        return decided.compareAndSet(false, true);
    }

    private LockedWork<Object> askForLock() {
        LockRequest claim = lock.ask();
        // After a pause of the process, the owner's thread may not have noticed the loss yet.
        // Or that thread finds a confirmed heartbeat, and keeps the session. So the run must end by itself.
        return new LockedWork<>(
                claim, grant -> owner.holds(claim) ? call() : Flux.error(new CancellationException()), workers);
    }

    private Flux<Object> call() {
        Firing claimed = Objects.requireNonNull(firing);
        isCalled = true;
        return Flux.<Object>from(work.apply(claimed))
                .contextWrite(context -> context.put(Firing.class, claimed).put(JobTurn.class, turn));
    }

    /** Asks until the group answers. Otherwise a firing might be claimed, and never run. */
    private Mono<JobLink.Reply> claim(
            LockedWork<Object> held, Grant grant, StoredJob known, JobCommand.@Nullable Builder command) {
        if (command == null || !command.hasBegin() || !decided.compareAndSet(false, true)) {
            return Mono.empty();
        }
        command.getBeginBuilder().setFence(grant.fence());
        return link.insist(command).flatMap(reply -> {
            StoredJob after = reply.job();
            if (after == null || after.getOpen().getFence() != grant.fence()) {
                return Mono.just(reply);
            }
            StoredRun run = plan.asScheduled(after.getOpen(), after);
            firing = new Firing(
                    link.id(),
                    Instant.ofEpochMilli(run.getScheduled()),
                    run.getFence(),
                    run.getAttempt(),
                    run.getManual());
            events.began(run, known, after);
            return run(held, grant, run);
        });
    }

    private Mono<JobLink.Reply> run(LockedWork<Object> held, Grant grant, StoredRun run) {
        Begun now = new Begun(run, workers.nanoTime().getAsLong());
        begun = now;
        Sinks.Empty<Void> timedOut = Sinks.empty();
        plan.job()
                .timeout()
                .ifPresent(limit -> timer.update(Mono.delay(limit, workers.owner())
                        .publishOn(workers.cancels())
                        .subscribe(over -> timeOut(run, limit, timedOut))));
        return held.begin(grant)
                .doOnCancel(() -> isCancelled = true)
                .doOnComplete(() -> endedByItself(now, null))
                .doOnError(error -> endedByItself(now, error))
                .onErrorComplete()
                .cancelOn(workers.cancels()) // the work's cancel() may block
                .takeUntilOther(timedOut.asMono())
                .then(held.ended())
                .then(Mono.defer(() -> record(Objects.requireNonNull(outcome.get()))));
    }

    private Mono<JobLink.Reply> record(JobFinish finish) {
        return link.insist(JobCommand.newBuilder().setFinish(finish))
                .doOnNext(reply -> isRecorded = !reply.stillLacks(finish));
    }

    /** The work has ended, and the try is over. The group needs no word to find a run broken off. */
    private Mono<Void> keepUnrecordedOutcome() {
        Begun run = begun;
        if (run == null || isRecorded) {
            return Mono.empty();
        }
        if (outcome.get() == null && isCalled) {
            ended(run, errorAfterCancel());
        }
        JobFinish finish = outcome.get();
        return finish == null || finish.getOutcome() == RunOutcome.RUN_BROKEN_OFF ? Mono.empty() : link.keep(finish);
    }

    /** The turn is code of the application, which must not keep the lock from being released. */
    private @Nullable Throwable errorAfterCancel() {
        try {
            return turn.errorAfterCancel().orElse(null);
        } catch (RuntimeException thrown) {
            return thrown;
        }
    }

    private void timeOut(StoredRun run, Duration limit, Sinks.Empty<Void> timedOut) {
        TimeoutException error = new TimeoutException("the run took longer than its timeout of " + limit);
        if (outcome.compareAndSet(null, failed(run, error))) {
            events.timedOut(run, limit, error);
            try {
                turn.interrupt();
            } finally {
                timedOut.tryEmitEmpty();
            }
        }
    }

    /** What work signals after its cancel may be the effect of that cancel, such as an interrupt. */
    private void endedByItself(Begun run, @Nullable Throwable error) {
        if (!isCancelled) {
            ended(run, error);
        }
    }

    /** Has no effect once the run has timed out. */
    private void ended(Begun work, @Nullable Throwable error) {
        JobFinish.Builder finish = JobFinish.newBuilder().setFence(work.run.getFence());
        if (error instanceof CancellationException) {
            outcome.compareAndSet(
                    null, finish.setOutcome(RunOutcome.RUN_BROKEN_OFF).build());
        } else if (outcome.compareAndSet(
                null,
                error == null ? finish.setOutcome(RunOutcome.RUN_SUCCEEDED).build() : failed(work.run, error))) {
            Duration took = Duration.ofNanos(workers.nanoTime().getAsLong() - work.nanos);
            events.tell(error == null ? JobEvent.Kind.SUCCEEDED : JobEvent.Kind.FAILED, work.run, took, error);
        }
    }

    private static JobFinish failed(StoredRun run, Throwable error) {
        String text = error.toString();
        return JobFinish.newBuilder()
                .setFence(run.getFence())
                .setOutcome(RunOutcome.RUN_FAILED)
                .setError(text.substring(0, Math.min(text.length(), Limits.MAX_JOB_TEXT)))
                .build();
    }
}
