package io.reactorraft.spring.boot.internal.jobs;

import io.reactorraft.coordination.Firing;
import io.reactorraft.coordination.JobTurn;
import io.reactorraft.spring.boot.internal.leader.ClaimedRun;
import io.reactorraft.spring.boot.internal.leader.LeaderCalls;
import io.reactorraft.spring.boot.internal.runs.Interruptions;
import io.reactorraft.spring.boot.internal.runs.JobThreads;
import io.reactorraft.spring.boot.internal.runs.OwnThreads;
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
import org.springframework.util.ReflectionUtils;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.Context;

/**
 * One run on a thread of the application: the thread is taken, waits for the claim, and calls the work. From before the claim until the
 * outcome is recorded, the run counts as a call that a stop or a handover waits for. Thread-safe.
 */
final class ThreadTurn implements JobTurn {
    private static final Logger LOG = LoggerFactory.getLogger(ThreadTurn.class);

    private final Place place;
    private final Runnable entry = this::onThread;
    private final Sinks.One<Boolean> begun = Sinks.one();
    private final CompletableFuture<Runnable> afterClaim = new CompletableFuture<>();
    private final CompletableFuture<Void> threadIsBack = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final Disposable.Swap subscription = Disposables.swap();
    private final CompletableFuture<Optional<Throwable>> outcome = new CompletableFuture<>();
    private final ReactorTasks tasks = new ReactorTasks(this::failFatally);
    private @Nullable Thread worker; // while it is in the work
    private boolean isCounted;
    private boolean isCancelled;
    private boolean hasTimedOut;
    private volatile boolean isBlocking;
    private volatile boolean isCutShort; // what a publisher signals after its cancel may be the effect of that cancel

    /**
     * Where the runs of one job take place.
     *
     * @param method null: the job was made at run time
     * @param isFree asked on the thread, before the claim
     */
    record Place(
            JobThreads threads,
            LeaderCalls calls,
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

    /** The wait ends with the session at the latest. */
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

    /** Runs the work in the turn that the coordination has put into the context. Fails with {@link CancellationException} if it is broken off. */
    static Mono<Void> run(Firing firing, JobWork work) {
        return Mono.create(sink -> {
            ThreadTurn turn = (ThreadTurn) sink.contextView().get(JobTurn.class);
            sink.onCancel(turn::cancel);
            turn.afterClaim.complete(() -> turn.call(firing, work, sink));
        });
    }

    /** Throws what the work threw, for the error handler of the scheduler. */
    private void call(Firing firing, JobWork work, MonoSink<Void> sink) {
        isBlocking = work instanceof JobWork.Blocking;
        if (!enterWork()) {
            return;
        }
        ClaimedRun run = new ClaimedRun(firing, place.method, place.calls);

        var unused = outcome.thenAcceptBoth(
                threadIsBack, (error, back) -> error.ifPresentOrElse(sink::error, sink::success));
        try {
            if (work instanceof JobWork.Blocking blocking) {
                run.call(Executors.callable(blocking.task()));
                outcome.complete(ofMethod(null));
            } else if (work instanceof JobWork.Reactive reactive) {
                subscribe(run, reactive.publisher());
            }
        } catch (Throwable thrown) {
            outcome.complete(ofMethod(thrown));
            ReflectionUtils.rethrowRuntimeException(thrown);
        } finally {
            leaveWork();
        }
    }

    private void failFatally(Throwable error) {
        try {
            subscription.dispose();
        } finally {
            outcome.complete(Optional.of(error));
        }
    }

    private void subscribe(ClaimedRun run, Publisher<?> publisher) {
        Mono<Void> work = JobWork.within(
                        all -> all.takeUntilOther(OwnThreads.after(place.calls.overdue())),
                        ThreadFiring.within(run.firing(), publisher))
                .doOnSubscribe(source -> subscription.update(source::cancel))
                .contextWrite(Context.of(LeaderCalls.class, true, ClaimedRun.class, run));
        tasks.run(() -> work.subscribe(
                nothing -> {},
                error -> outcome.complete(Optional.of(orBrokenOff(error))),
                () -> outcome.complete(ofMethod(null))));
    }

    private Optional<Throwable> ofMethod(@Nullable Throwable thrown) {
        if (place.interruptions.haveHitThisThread()) {
            return Optional.of(new CancellationException());
        }
        return Optional.ofNullable(thrown)
                .map(each -> each instanceof UndeclaredThrowableException
                        ? Objects.requireNonNullElse(each.getCause(), each)
                        : each)
                .map(JobWork::asFailure)
                .map(this::orBrokenOff);
    }

    /** Once the shutdown waits no longer, the beans that the work needs are stopping. */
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

    /** Keeps the work from beginning. Answers the thread that is in the work already. */
    private synchronized @Nullable Thread forbid() {
        isCancelled = true;
        return worker;
    }

    /** The run stays open until this returns. */
    private void cancel() {
        Thread inWork = forbid();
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
        if (forbid() != null) {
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
