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
import org.springframework.scheduling.config.OneTimeTask;
import org.springframework.scheduling.config.Task;
import reactor.core.Disposable;

/**
 * One {@code @Scheduled} annotation of a {@link io.reactorraft.spring.LeaderOnly} method, as Spring has parsed it.
 * {@code JobSchedulingProcessor} creates it. Through this record, an intercepted task still runs on the scheduler that
 * Spring would have chosen. The {@code router} of each method is Spring's scheduler that delegates by the qualifier of
 * a task.
 *
 * @param leadership the name of the leadership, as it is written in {@code @LeaderOnly}
 * @param bean the proxy of the bean
 * @param task Spring's task, whose runnable calls the method within Spring's observation
 * @param scheduler the qualifier of the scheduler, or empty for the default scheduler
 * @param handle reports that the task was cancelled
 */
public record ScheduledMethod(
        String leadership, Object bean, Method method, Task task, String scheduler, TaskHandle handle) {
    /** Wraps the work, so that the router passes it to the scheduler that the annotation names. */
    Runnable asTask(Runnable work) {
        return new Qualified(scheduler, work);
    }

    /** Returns an executor that runs tasks on the method's scheduler as soon as possible. */
    public Executor executor(TaskScheduler router) {
        String qualifier = scheduler;
        Clock clock = clock(router);
        return work -> {
            var _ = router.schedule(new Qualified(qualifier, work), clock.instant());
        };
    }

    /**
     * Returns the clock of the method's scheduler. Spring's router does not expose that clock, but a trigger receives
     * it. So this method schedules a trigger that notes the clock and never fires.
     */
    public Clock clock(TaskScheduler router) {
        AtomicReference<Clock> found = new AtomicReference<>(router.getClock());
        var _ = router.schedule(asTask(() -> {}), context -> {
            found.set(context.getClock());
            return null;
        });
        return Objects.requireNonNull(found.get());
    }

    /** Runs the work after the delay of a one-time task, unless the result is disposed. */
    public Disposable timer(TaskScheduler router, Runnable work) {
        Instant due = router.getClock().instant().plus(((OneTimeTask) task).getInitialDelayDuration());
        Future<?> timer = router.schedule(asTask(work), due);
        return () -> timer.cancel(false);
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
