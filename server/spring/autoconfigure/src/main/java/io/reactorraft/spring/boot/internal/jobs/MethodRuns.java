package io.reactorraft.spring.boot.internal.jobs;

import io.micrometer.observation.ObservationRegistry;
import io.reactorraft.coordination.Firing;
import io.reactorraft.spring.boot.internal.jobs.LeaderGuards.Guard;
import java.util.concurrent.CancellationException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.TaskScheduler;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Runs the claimed firings of one scheduled method, on the application's scheduler, as calls that a stop or a handover waits for. */
final class MethodRuns {
    private static final Object COMPLETED = new Object();

    private final ScheduledMethod method;
    private final Guard guard;
    private final Spring spring;
    private final @Nullable ReactiveMethod reactive;

    /** What Spring runs its own tasks with. */
    record Spring(TaskScheduler scheduler, @Nullable ObservationRegistry observations) {}

    MethodRuns(ScheduledMethod method, Guard guard, Spring spring) {
        this.method = method;
        this.guard = guard;
        this.spring = spring;
        this.reactive = ReactiveMethod.of(method, spring.observations);
    }

    /** Fails with {@link CancellationException} if the run is broken off. */
    Mono<Void> run(Firing firing) {
        return Mono.defer(() -> {
            ClaimedRun run = new ClaimedRun(firing, method.method(), guard.calls());
            boolean isAwaited = guard.calls().beginAnyway();
            return reactive == null
                    ? new BlockingRun(run, method.task(), guard.calls()::end).on(this::execute)
                    : subscribe(reactive, run, isAwaited);
        });
    }

    /**
     * The coordination cancels a run whose session is lost. A run under the group's leadership also ends with that leadership, unless a
     * planned handover had begun before the run.
     */
    private Mono<Void> subscribe(ReactiveMethod publisher, ClaimedRun run, boolean isAwaited) {
        LeaderCalls calls = guard.calls();
        UnaryOperator<Flux<Object>> untilLoss =
                isAwaited && guard.candidate() == null ? guard.leadership().untilLoss() : null;
        Flux<Object> work = publisher
                .call()
                .onErrorMap(MethodRuns::asFailure)
                .subscribeOn(Schedulers.fromExecutor(this::execute), false)
                .thenMany(Flux.just(COMPLETED));
        return (untilLoss == null ? work : untilLoss.apply(work))
                .takeUntilOther(OwnThreads.after(calls.overdue()))
                .switchIfEmpty(Mono.error(() -> new CancellationException("the leadership has ended")))
                .doFinally(signal -> calls.end())
                .contextWrite(context -> context.put(LeaderCalls.class, true).put(ClaimedRun.class, run))
                .then();
    }

    /** Whatever the method throws is an outcome. Kotlin's {@code withTimeout} throws a {@link CancellationException}, for instance. */
    static Throwable asFailure(Throwable thrown) {
        return thrown instanceof CancellationException ? new IllegalStateException(thrown) : thrown;
    }

    /** Spring shuts its scheduler down before this instance stops claiming, and a claimed firing must run all the same. */
    private void execute(Runnable work) {
        Runnable task = method.asTask(work);
        try {
            var unused =
                    spring.scheduler.schedule(task, spring.scheduler.getClock().instant());
        } catch (RejectedExecutionException shutDown) {
            OwnThreads.named("raft-job-" + method.job().id()).newThread(task).start();
        }
    }
}
