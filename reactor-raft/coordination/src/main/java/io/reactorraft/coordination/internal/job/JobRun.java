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
 * Makes one attempt to run a job: takes the job's lock, waits for a thread, claims a firing, runs the work, records the
 * outcome, and releases the lock. {@link JobRunner} creates one object for each attempt.
 *
 * <p>The lock keeps two runs from overlapping. The claim comes as late as possible because it uses the firing up: until
 * the claim, a stop leaves the firing to the next owner. If the session is lost on the way, the work is cancelled, and
 * the group closes the run as broken off. If the work has succeeded or failed all the same, its outcome goes to
 * {@link LateOutcomes}. Thread-safe.
 */
final class JobRun {
    /** The pause after a refused turn, before the runner tries again. */
    private static final Duration TURN_PAUSE = Duration.ofSeconds(1);

    private final JobPlan plan;
    private final RunLock lock;
    private final JobTurn turn;
    private final LockOwner owner;
    private final Workers workers;
    private final JobLink link;
    private final JobEvents events;
    private final Function<? super Firing, ? extends Publisher<?>> work;

    /** Decides the race between the claim and {@link #abandon}. The first of the two sets this flag, and wins. */
    private final AtomicBoolean decided = new AtomicBoolean();

    /** The outcome of the run. The end of the work and the timeout race for it, and the first counts. */
    private final AtomicReference<@Nullable JobFinish> outcome = new AtomicReference<>();

    private final Disposable.Swap timer = Disposables.swap();
    private volatile @Nullable Firing firing;

    /** The claimed run, or null until the group has accepted the claim. */
    private volatile @Nullable Begun begun;

    /** Whether the application's work was called. Work that was never called has no outcome to keep. */
    private volatile boolean isCalled;

    /** Whether the work was cancelled, so that its later signals do not count as its outcome. */
    private volatile boolean isCancelled;

    /** Whether the group has given its final reply to the outcome, which therefore need not be sent again. */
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
     * Makes the attempt. Emits the group's last reply once the lock is released. Completes empty if there is no such
     * reply, so that the runner must read the job again.
     *
     * @param due decides again once a thread is free, because the wait may have been long. The attempt ends unless the
     *     result is a claim
     */
    Mono<JobLink.Reply> start(StoredJob known, Supplier<JobCommand.@Nullable Builder> due) {
        return withLock((held, grant) -> turn.begin()
                .flatMap(hasBegun -> hasBegun
                        ? claim(held, grant, known, due.get())
                        : Mono.delay(TURN_PAUSE, workers.owner()).then(Mono.empty())));
    }

    /** Completes once the open run of another attempt has ended, by waiting for the lock which that run holds. */
    Mono<JobLink.Reply> awaitOpenRun() {
        return withLock((held, grant) -> Mono.empty());
    }

    private Mono<JobLink.Reply> withLock(BiFunction<LockedWork<Object>, Grant, Mono<JobLink.Reply>> action) {
        return Mono.usingWhen(
                Mono.fromSupplier(this::askForLock),
                held -> held.request()
                        .granted()
                        .publishOn(workers.signals())
                        .flatMap(grant -> action.apply(held, grant))
                        .takeUntilOther(held.lost()),
                held -> lock.over(held, this::keepUnrecordedOutcome).then(Mono.defer(() -> release(held))));
    }

    private Mono<Void> release(LockedWork<Object> held) {
        timer.dispose();
        Mono<Void> released = owner.release(held.request());
        turn.end();
        return released;
    }

    /** Returns whether the attempt has begun to claim a firing, or was abandoned. */
    boolean isDecided() {
        return decided.get();
    }

    /** Keeps an attempt that still waits for the lock or a thread from claiming. Returns false if it is too late. */
    boolean abandon() {
        return decided.compareAndSet(false, true);
    }

    private LockedWork<Object> askForLock() {
        LockRequest claim = lock.ask();
        // Check the session right before the call: after a pause of the process, the session's thread may not have
        // noticed a loss yet. That thread may also find a confirmed heartbeat and keep the session. So the run must
        // break itself off, or it would stay open for ever.
        return new LockedWork<>(
                claim, grant -> owner.holds(claim) ? call() : Flux.error(new CancellationException()), workers);
    }

    /** Calls the work. The context carries the turn, by which Spring's {@code ThreadTurn} finds the reserved thread. */
    private Flux<Object> call() {
        Firing claimed = Objects.requireNonNull(firing);
        isCalled = true;
        return Flux.<Object>from(work.apply(claimed))
                .contextWrite(context -> context.put(Firing.class, claimed).put(JobTurn.class, turn));
    }

    /**
     * Claims the firing, and runs the work if the claim holds. The claim is sent until the group replies. Otherwise a
     * lost reply would leave a firing that is claimed and never runs.
     */
    private Mono<JobLink.Reply> claim(
            LockedWork<Object> held, Grant grant, StoredJob known, JobCommand.@Nullable Builder command) {
        if (command == null || !command.hasBegin() || !decided.compareAndSet(false, true)) {
            return Mono.empty();
        }
        command.getBeginBuilder().setFence(grant.fence());
        return link.insist(command).flatMap(reply -> {
            StoredJob after = reply.job();
            // The fencing token shows whether the claim holds, since the group refuses a second copy of a claim.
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

    /**
     * Hands an outcome that the group lacks to {@link LateOutcomes}, after the work has ended. A broken-off run needs
     * no command, because the group closes a run as broken off when its lock is released.
     */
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

    /**
     * Asks the turn how cancelled work has ended. The turn is code of the application, and its exceptions must not
     * prevent the release of the lock.
     */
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

    /** Ignores the signals of cancelled work, because they may be an effect of the cancel, such as an interrupt. */
    private void endedByItself(Begun run, @Nullable Throwable error) {
        if (!isCancelled) {
            ended(run, error);
        }
    }

    /** Sets the outcome, and reports a success or a failure. Has no effect once the run has timed out. */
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
