package io.reactorraft.spring.boot.internal.jobs;

import io.reactorraft.coordination.internal.leadership.HeldLeadership;
import io.reactorraft.spring.boot.internal.leader.LeaderGuards;
import io.reactorraft.spring.boot.internal.schedules.ScheduledMethod;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.TaskScheduler;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Runs a one-time {@code @LeaderOnly} task, such as {@code @Scheduled(initialDelay = 5000)}. With Spring's own timer,
 * the only call would be skipped if the instance did not lead at that moment. So after its delay, the task waits until
 * this instance is ready and leads, and then runs on the application's scheduler.
 *
 * <p>The group does not remember such a task, so it runs once on each instance that comes to lead.
 */
record OneTimeRun(ScheduledMethod method, LeaderGuards guards, TaskScheduler scheduler) {
    private static final Logger LOG = LoggerFactory.getLogger(OneTimeRun.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    void start() {
        Disposable timer = method.timer(scheduler, this::becomeDue);
        end().doFinally(signal -> timer.dispose()).subscribe();
    }

    private void becomeDue() {
        if (!leadership().isHeld()) {
            LOG.info("The one-time task {} runs once this instance leads", method.method());
        }
        awaitLeadership(Duration.ZERO);
    }

    private void awaitLeadership(Duration pause) {
        Executor executor = method.executor(scheduler);
        guards.ready()
                .thenMany(Flux.interval(pause, POLL_INTERVAL))
                .filter(tick -> leadership().isHeld())
                .next()
                .takeUntilOther(end())
                .subscribe(
                        leads -> executor.execute(this::call),
                        refused -> LOG.warn("The one-time task {} does not run", method.method(), refused));
    }

    /** Calls the method, and waits again if the guard has skipped the call, as it does during a handover. */
    private void call() {
        if (!method.handle().isCancelled()
                && guards.skips(method.method(), method.task().getRunnable())) {
            awaitLeadership(POLL_INTERVAL);
        }
    }

    private HeldLeadership leadership() {
        return guards.of(method.leadership());
    }

    private Mono<Void> end() {
        return Mono.firstWithSignal(method.handle().cancelled(), leadership().closing());
    }
}
