package io.reactorraft.spring.boot.internal.jobs;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.Firing;
import io.reactorraft.coordination.JobTurn;
import io.reactorraft.coordination.internal.leadership.HeldLeadership;
import io.reactorraft.spring.boot.internal.leader.ClaimedRun;
import io.reactorraft.spring.boot.internal.runs.Interruptions;
import io.reactorraft.spring.boot.internal.runs.JobThreads;
import io.reactorraft.spring.boot.internal.runs.ReactorTasks;
import io.reactorraft.spring.boot.internal.runs.ThreadFiring;
import java.lang.reflect.Method;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.util.ReflectionUtils;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.Context;

/**
 * Reserves a thread of the application's scheduler or pool for one run of a job, and runs the work on that thread. The
 * thread is reserved before the firing is claimed. Otherwise a claimed firing could wait in the queue behind a long
 * job, and a stop would lose that firing. The coordination drives the steps:
 *
 * <ol>
 *   <li>{@link #begin} queues a task. Once the task has a thread, it reports that and blocks.
 *   <li>The coordination claims the firing, and subscribes to {@link #run}, which hands the work to that thread.
 *   <li>The coordination records the outcome, and calls {@link #end}.
 * </ol>
 *
 * <p>From before the claim until the end, the run counts as a call for which a stop or a handover waits. Thread-safe:
 * the monitor guards the mutable fields that are not volatile.
 */
final class ThreadTurn implements JobTurn {
    private static final Logger LOG = LoggerFactory.getLogger(ThreadTurn.class);

    private final Place place;

    /** The task in the queue. It is kept in a field so that the same object can be withdrawn. */
    private final Runnable entry = this::onThread;

    /** Emits, once the task has a thread, whether the firing may be claimed. */
    private final Sinks.One<Boolean> begun = Sinks.one();

    /** The next action of the reserved thread: the work, or nothing if the turn ends without a claim. */
    private final CompletableFuture<Runnable> afterClaim = new CompletableFuture<>();

    /** Completes when the reserved thread returns to its pool. */
    private final CompletableFuture<Void> threadIsBack = new CompletableFuture<>();

    /** Completes at {@link #end}, which also releases a cancel that waits for work that hangs. */
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private final Disposable.Swap subscription = Disposables.swap();

    /** Completes with the error of the work, or empty if the work has succeeded. */
    private final CompletableFuture<Optional<Throwable>> outcome = new CompletableFuture<>();

    private final ReactorTasks tasks = new ReactorTasks(this::failFatally);

    /** The reserved thread while it calls the method or subscribes to the publisher, and otherwise null. */
    private @Nullable Thread worker;

    /** Whether {@link HeldLeadership} counts this run as a running call, which {@link #end} must then end. */
    private boolean isCounted;

    /** Whether the work must not begin any more, because of a cancel, a timeout or the end of the turn. */
    private boolean isCancelled;

    /** Whether the run has timed out, so that the interrupt must be cleared before the thread returns to its pool. */
    private boolean hasTimedOut;

    /** Whether the work is a blocking task. A cancel does not stop such a task, so its outcome still counts. */
    private volatile boolean isBlocking;

    /**
     * Whether a publisher was cancelled before it had an outcome. The run is then broken off, because any later signal
     * may be an effect of the cancel.
     */
    private volatile boolean isCutShort;

    /**
     * The surroundings that all runs of one job share.
     *
     * @param method the scheduled method, or null if the job was made at run time
     * @param isFree says whether a run may begin. It is asked on the reserved thread, before the claim
     */
    record Place(
            JobThreads threads,
            HeldLeadership calls,
            Interruptions interruptions,
            @Nullable Method method,
            BooleanSupplier isFree) {}

    ThreadTurn(Place place) {
        this.place = place;
    }

    @Override
    public Mono<Boolean> begin() {
        try {
            place.threads.add(entry);
        } catch (RejectedExecutionException refused) {
            LOG.debug("The scheduler takes no task, so the firing stays due", refused);
            return Mono.just(false);
        }
        return begun.asMono();
    }

    /** Holds the reserved thread until the claim is decided. That wait ends with the session at the latest. */
    private void onThread() {
        try {
            boolean mayClaim = place.isFree.getAsBoolean() && count();
            begun.tryEmitValue(mayClaim);
            if (mayClaim) {
                afterClaim.join().run();
            }
        } finally {
            threadIsBack.complete(null);
        }
    }

    private synchronized boolean count() {
        isCounted = !isCancelled && place.calls.beginRun();
        return isCounted;
    }

    /** Runs the work on the reserved thread. Fails with a {@link CancellationException} if the run is broken off. */
    static Mono<Void> run(Firing firing, JobWork work) {
        return Mono.create(sink -> {
            // The coordination puts the run's turn into the context. RunningJobs makes every turn a ThreadTurn.
            ThreadTurn turn = (ThreadTurn) sink.contextView().get(JobTurn.class);
            sink.onCancel(turn::cancel);
            turn.afterClaim.complete(() -> turn.call(firing, work, sink));
        });
    }

    /** Calls the work on the reserved thread. Rethrows its exception, so that the scheduler's error handler sees it. */
    private void call(Firing firing, JobWork work, MonoSink<Void> sink) {
        isBlocking = work instanceof JobWork.Blocking;
        if (!enterWork()) {
            return;
        }
        ClaimedRun run = new ClaimedRun(firing, place.method, place.calls);

        var _ = outcome.thenAcceptBoth(
                threadIsBack, (error, back) -> error.ifPresentOrElse(sink::error, sink::success));
        try {
            if (work instanceof JobWork.Blocking blocking) {
                run.call(Executors.callable(blocking.task()));
                outcome.complete(outcomeOf(run, null));
            } else if (work instanceof JobWork.Reactive reactive) {
                subscribe(run, reactive.publisher());
            }
        } catch (Throwable thrown) {
            outcome.complete(outcomeOf(run, thrown));
            ReflectionUtils.rethrowRuntimeException(thrown);
        } finally {
            leaveWork();
        }
    }

    /** Fails the run after an error that Reactor throws and does not signal. The publisher would never end. */
    private void failFatally(Throwable error) {
        try {
            subscription.dispose();
        } finally {
            outcome.complete(Optional.of(error));
        }
    }

    private void subscribe(ClaimedRun run, Publisher<?> publisher) {
        Mono<Void> work = JobWork.within(
                        all -> place.calls.asCall(all, place.calls.overdue()),
                        ThreadFiring.within(run.firing(), publisher))
                .doOnSubscribe(source -> subscription.update(source::cancel))
                .contextWrite(Context.of(ClaimedRun.class, run));
        tasks.start(
                run.scope(),
                () -> work.subscribe(
                        nothing -> {},
                        error -> outcome.complete(Optional.of(
                                isOfSkippedCall(run, error) ? new CancellationException() : orBrokenOff(error))),
                        () -> outcome.complete(outcomeOf(run, null))));
    }

    /**
     * Returns the outcome of work that has just ended on this thread. Work that a shutdown has interrupted is broken
     * off even if it returned normally, since it may have swallowed the interrupt. So is work in which
     * a nested call was skipped, unless it has failed for a reason of its own.
     */
    private Optional<Throwable> outcomeOf(ClaimedRun run, @Nullable Throwable thrown) {
        if (place.interruptions.haveHitThisThread()
                || (thrown == null ? run.isAborted() : isOfSkippedCall(run, thrown))) {
            return Optional.of(new CancellationException());
        }
        return Optional.ofNullable(thrown)
                .map(each -> each instanceof UndeclaredThrowableException
                        ? Objects.requireNonNullElse(each.getCause(), each)
                        : each)
                .map(JobWork::asFailure)
                .map(this::orBrokenOff);
    }

    private static boolean isOfSkippedCall(ClaimedRun run, Throwable error) {
        return run.isAborted()
                && (error instanceof RaftException
                        || NestedExceptionUtils.getRootCause(error) instanceof RaftException);
    }

    /**
     * Counts an error as a broken-off run if the shutdown may have caused it. Once the shutdown has stopped waiting for
     * runs, the beans that the work needs are stopping.
     */
    private Throwable orBrokenOff(Throwable error) {
        return place.calls.isOverdue() || place.interruptions.explain(error) ? new CancellationException() : error;
    }

    private synchronized boolean enterWork() {
        worker = isCancelled ? null : Thread.currentThread();
        return !isCancelled;
    }

    private synchronized void leaveWork() {
        worker = null;
        if (hasTimedOut) {
            Thread.interrupted(); // the next task must not get this interrupt
        }
    }

    @Override
    public synchronized void interrupt() {
        hasTimedOut = true;
        isCancelled = true;
        if (worker != null) {
            worker.interrupt();
        }
    }

    /** Keeps the work from beginning. Returns the thread that already runs the work, or null. */
    private synchronized @Nullable Thread preventStart() {
        isCancelled = true;
        return worker;
    }

    /**
     * Cancels a publisher, and blocks until no thread runs the work any more. The run stays open until this method
     * returns, so the next run does not begin beside work that cannot be cancelled.
     */
    private void cancel() {
        Thread inWork = preventStart();
        isCutShort = !isBlocking && !outcome.isDone();
        subscription.dispose();
        if (!Thread.currentThread().equals(inWork) && !Schedulers.isInNonBlockingThread()) {
            CompletableFuture<Void> others = tasks.othersEnded();
            CompletableFuture.anyOf(inWork == null ? others : CompletableFuture.allOf(others, threadIsBack), ended)
                    .join();
        }
    }

    @Override
    public Optional<Throwable> errorAfterCancel() {
        Optional<Throwable> brokenOff = Optional.of(new CancellationException());
        return isCutShort ? brokenOff : outcome.getNow(brokenOff);
    }

    @Override
    public void end() {
        if (preventStart() != null) {
            // An operator has freed a run that hangs. The scheduler may have no other thread for the jobs.
            place.threads.replace(threadIsBack);
        }
        place.threads.withdraw(entry);
        afterClaim.complete(() -> {});
        tasks.end();
        ended.complete(null);
        if (isCounted()) {
            place.calls.end();
        }
    }

    private synchronized boolean isCounted() {
        return isCounted;
    }
}
