package io.reactorraft.spring.boot.internal.jobs;

import io.reactorraft.coordination.Schedule;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.FixedDelayTask;
import org.springframework.scheduling.config.FixedRateTask;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.config.Task;
import org.springframework.scheduling.support.CronTrigger;
import org.springframework.util.function.SingletonSupplier;

/**
 * Makes jobs of the tasks of {@link io.reactorraft.spring.LeaderOnly} methods, and starts the jobs when Spring starts its own tasks. Each
 * job keeps a timer of Spring, which runs the job until all members can remember jobs. Thread-safe.
 */
final class JobRegistrar extends ScheduledTaskRegistrar {
    private static final ThreadLocal<Reading> READING = new ThreadLocal<>();

    private final Map<String, Registered> byId = new LinkedHashMap<>();
    private volatile @Nullable Supplier<RememberedJobs> runner;
    private boolean isStarted;

    /** An annotation that Spring is reading. */
    record Reading(Supplier<String> zone, BiFunction<Schedule, Runnable, ScheduledMethod> toJob) {}

    private record Registered(ScheduledMethod method, ScheduledTask timer) {}

    /** @param bean is asked for when the first job starts, since processors are made before other beans */
    void runWith(Supplier<RememberedJobs> bean) {
        runner = SingletonSupplier.of(bean);
    }

    /** @param annotation null: the task that Spring registers stays Spring's own */
    void read(@Nullable Reading annotation, Runnable spring) {
        Reading outer = READING.get();
        READING.set(annotation);
        try {
            spring.run();
        } finally {
            if (outer == null) {
                READING.remove();
            } else {
                READING.set(outer);
            }
        }
    }

    @Override
    public @Nullable ScheduledTask scheduleCronTask(CronTask task) {
        Reading now = READING.get();
        return now == null
                ? super.scheduleCronTask(task)
                : add(
                        now,
                        task,
                        TaskSchedules.of(task, now.zone.get()),
                        timer -> super.scheduleCronTask(new CronTask(timer, (CronTrigger) task.getTrigger())));
    }

    @Override
    public @Nullable ScheduledTask scheduleFixedDelayTask(FixedDelayTask task) {
        Reading now = READING.get();
        return now == null
                ? super.scheduleFixedDelayTask(task)
                : add(
                        now,
                        task,
                        TaskSchedules.of(task),
                        timer -> super.scheduleFixedDelayTask(
                                new FixedDelayTask(timer, task.getIntervalDuration(), task.getInitialDelayDuration())));
    }

    @Override
    public @Nullable ScheduledTask scheduleFixedRateTask(FixedRateTask task) {
        Reading now = READING.get();
        return now == null
                ? super.scheduleFixedRateTask(task)
                : add(
                        now,
                        task,
                        TaskSchedules.of(task),
                        timer -> super.scheduleFixedRateTask(
                                new FixedRateTask(timer, task.getIntervalDuration(), task.getInitialDelayDuration())));
    }

    private ScheduledTask add(
            Reading now, Task task, Schedule schedule, Function<Runnable, @Nullable ScheduledTask> toTimer) {
        ScheduledMethod method = now.toJob.apply(schedule, task.getRunnable());
        Registered added;
        boolean startsNow;
        synchronized (this) {
            requireOwnId(method);
            Runnable timer = method.asTask(() -> jobs().runUnlessRemembered(method));
            added = new Registered(method, Objects.requireNonNull(toTimer.apply(timer)));
            byId.put(method.job().id(), added);
            startsNow = isStarted;
        }
        if (startsNow) {
            start(added);
        }
        return added.timer;
    }

    private void requireOwnId(ScheduledMethod method) {
        Registered other = byId.get(method.job().id());
        if (other != null) {
            throw new IllegalArgumentException(
                    "its job has the id '" + method.job().id() + "', like that of " + other.method.method()
                            + ". Give each of them a @LeaderOnly(jobId = ...) of its own");
        }
    }

    @Override
    public void afterPropertiesSet() {
        List<Registered> all;
        synchronized (this) {
            isStarted = true;
            all = List.copyOf(byId.values());
        }
        if (!all.isEmpty()) {
            jobs(); // on this thread, before a timer asks for the bean
        }
        super.afterPropertiesSet();
        all.forEach(this::start);
    }

    private RememberedJobs jobs() {
        return Objects.requireNonNull(runner, "the container has yet to give the processor its beans")
                .get();
    }

    private void start(Registered job) {
        MethodRuns.Spring spring =
                new MethodRuns.Spring(Objects.requireNonNull(getScheduler()), getObservationRegistry());
        jobs().start(job.method, spring, () -> job.timer.cancel(false));
    }

    /** Spring passes the bean with its proxy or without. */
    synchronized List<ScheduledMethod> jobsOf(Object bean) {
        return byId.values().stream()
                .map(Registered::method)
                .filter(method -> bare(method.bean()) == bare(bean))
                .toList();
    }

    /** Ends the jobs of a bean that is destroyed. */
    void forget(Object bean) {
        List<ScheduledMethod> ended = jobsOf(bean);
        synchronized (this) {
            ended.forEach(method -> byId.remove(method.job().id()));
        }
        ended.forEach(method -> method.destroyed().tryEmitEmpty());
    }

    private static Object bare(Object bean) {
        Object target = AopProxyUtils.getSingletonTarget(bean);
        return target == null ? bean : bare(target);
    }
}
