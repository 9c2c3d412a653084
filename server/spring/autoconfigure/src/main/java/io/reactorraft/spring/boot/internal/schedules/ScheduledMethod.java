package io.reactorraft.spring.boot.internal.schedules;

import java.lang.reflect.Method;
import java.time.Clock;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.config.FixedDelayTask;
import org.springframework.scheduling.config.IntervalTask;
import org.springframework.scheduling.config.OneTimeTask;
import org.springframework.scheduling.config.Task;
import org.springframework.scheduling.config.TriggerTask;
import reactor.core.Disposable;
import reactor.core.Disposables;

/**
 * One {@code @Scheduled} of a {@link io.reactorraft.spring.LeaderOnly} method.
 *
 * @param leadership the text in the annotation
 * @param bean the proxy
 * @param task as Spring has read it. Its runnable calls the method with Spring's observation
 * @param scheduler the qualifier of the scheduler, or empty
 */
public record ScheduledMethod(
        String leadership, Object bean, Method method, Task task, String scheduler, TaskHandle handle) {
    /** A task for the scheduler that the annotation names. */
    Runnable asTask(Runnable work) {
        return new Qualified(scheduler, work);
    }

    /** Runs tasks on that scheduler, as soon as it can. */
    public Executor executor(TaskScheduler router) {
        String qualifier = scheduler;
        Clock clock = clock(router);
        return work -> {
            var unused = router.schedule(new Qualified(qualifier, work), clock.instant());
        };
    }

    /** Spring's router does not show the clock of the scheduler behind it, but a trigger is given that clock. */
    public Clock clock(TaskScheduler router) {
        AtomicReference<Clock> found = new AtomicReference<>(router.getClock());
        var unused = router.schedule(asTask(() -> {}), context -> {
            found.set(context.getClock());
            return null;
        });
        return Objects.requireNonNull(found.get());
    }

    /** Runs the work at the times of the task, as Spring would. */
    public Disposable timer(TaskScheduler router, Runnable work) {
        Future<?> timer;
        if (task instanceof IntervalTask interval) {
            Instant first = router.getClock().instant().plus(interval.getInitialDelayDuration());
            timer = task instanceof FixedDelayTask
                    ? router.scheduleWithFixedDelay(asTask(work), first, interval.getIntervalDuration())
                    : router.scheduleAtFixedRate(asTask(work), first, interval.getIntervalDuration());
        } else if (task instanceof TriggerTask cron) {
            timer = router.schedule(asTask(work), cron.getTrigger());
        } else {
            timer = router.schedule(
                    asTask(work), router.getClock().instant().plus(((OneTimeTask) task).getInitialDelayDuration()));
        }
        return timer == null ? Disposables.disposed() : () -> timer.cancel(false);
    }

    private record Qualified(String qualifier, Runnable work) implements SchedulingAwareRunnable {
        @Override
        public void run() {
            work.run();
        }

        @Override
        public String getQualifier() {
            return qualifier;
        }
    }
}
