package io.reactorraft.spring.boot.internal.schedules;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.FixedDelayTask;
import org.springframework.scheduling.config.FixedRateTask;
import org.springframework.scheduling.config.OneTimeTask;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.config.Task;

/**
 * Intercepts the tasks that Spring creates for scheduled {@link io.reactorraft.spring.LeaderOnly} methods, so that the
 * starter can decide when they run. Spring still parses {@code @Scheduled}, and schedules all other tasks as usual. The
 * intercepted tasks are started when Spring starts its own tasks.
 *
 * <p>Spring passes a task to its registrar without the annotation. So {@code JobSchedulingProcessor} wraps Spring's
 * parsing in {@link #read}, which keeps a callback for that annotation in a scoped value. The class is
 * thread-safe.
 */
public final class JobRegistrar extends ScheduledTaskRegistrar {
    private static final ScopedValue<Reading> READING = ScopedValue.newInstance();

    private final Map<Object, Taken> byId = new LinkedHashMap<>();

    /** Whether Spring has started its tasks. A task that is added later, as for a lazy bean, starts at once. */
    private boolean isStarted;

    private volatile Consumer<ScheduledMethod> beforeStart = method -> {};

    /** The callback for the {@code @Scheduled} annotation that Spring is parsing on this thread. */
    public interface Reading {
        /** Takes over the task that Spring has created, or returns null to leave the task to Spring. */
        @Nullable
        Taken take(Task task);
    }

    /**
     * An intercepted task of a {@code @LeaderOnly} method.
     *
     * @param id identifies the task, and must be unique
     * @param timer the task that Spring still schedules itself, or null
     * @param start is called once Spring has started its own tasks
     */
    public record Taken(
            Object id, ScheduledMethod method, @Nullable Task timer, Consumer<ScheduledTaskRegistrar> start) {}

    /** Runs {@code spring}, and offers each task that it registers on this thread to {@code annotation}. */
    public void read(Reading annotation, Runnable spring) {
        ScopedValue.where(READING, annotation).run(spring);
    }

    @Override
    public @Nullable ScheduledTask scheduleCronTask(CronTask task) {
        return schedule(task, own -> super.scheduleCronTask((CronTask) own), other -> other.scheduleCronTask(task));
    }

    @Override
    public @Nullable ScheduledTask scheduleFixedDelayTask(FixedDelayTask task) {
        return schedule(task, _ -> super.scheduleFixedDelayTask(task), other -> other.scheduleFixedDelayTask(task));
    }

    @Override
    public @Nullable ScheduledTask scheduleFixedRateTask(FixedRateTask task) {
        return schedule(task, _ -> super.scheduleFixedRateTask(task), other -> other.scheduleFixedRateTask(task));
    }

    @Override
    public @Nullable ScheduledTask scheduleOneTimeTask(OneTimeTask task) {
        return schedule(task, _ -> super.scheduleOneTimeTask(task), other -> other.scheduleOneTimeTask(task));
    }

    /**
     * Offers the task to the current callback.
     *
     * @param bySpring schedules a task as usual
     * @param withoutTimer is given a registrar that creates Spring's {@link ScheduledTask} without running the task
     */
    private @Nullable ScheduledTask schedule(
            Task task,
            Function<Task, @Nullable ScheduledTask> bySpring,
            Function<ScheduledTaskRegistrar, @Nullable ScheduledTask> withoutTimer) {
        Taken taken = READING.isBound() ? READING.get().take(task) : null;
        if (taken == null) {
            return bySpring.apply(task);
        }
        boolean startsNow = add(taken);
        taken.method.handle().cancelled().doFinally(signal -> remove(taken)).subscribe();
        if (startsNow) {
            start(taken);
        }
        return taken.timer == null
                ? withoutTimer.apply(taken.method.handle().registrar())
                : bySpring.apply(taken.timer);
    }

    /** Sets what is done before each intercepted task starts. */
    public void beforeEachStart(Consumer<ScheduledMethod> step) {
        beforeStart = step;
    }

    private void start(Taken taken) {
        beforeStart.accept(taken.method);
        taken.start.accept(this);
    }

    /** Returns the number of intercepted tasks, and at least 1. */
    public synchronized int size() {
        return Math.max(1, byId.size());
    }

    private synchronized boolean add(Taken taken) {
        Taken other = byId.putIfAbsent(taken.id, taken);
        if (other != null) {
            throw new IllegalArgumentException("its job has the id '" + taken.id + "', like that of "
                    + other.method.method() + ". Give each of them a @LeaderOnly(jobId = ...) of its own");
        }
        return isStarted;
    }

    private synchronized void remove(Taken taken) {
        byId.remove(taken.id);
    }

    @Override
    public void afterPropertiesSet() {
        super.afterPropertiesSet();
        List<Taken> all;
        synchronized (this) {
            isStarted = true;
            all = List.copyOf(byId.values());
        }
        all.forEach(this::start);
    }

    /**
     * Returns the intercepted methods of the bean. Proxies are unwrapped, because Spring may pass either the proxy or
     * its target.
     */
    @SuppressWarnings("ReferenceEquality") // the same object is meant
    public synchronized List<ScheduledMethod> jobsOf(Object bean) {
        return byId.values().stream()
                .map(Taken::method)
                .filter(method -> AopProxyUtils.ultimateSingletonTarget(method.bean())
                        == AopProxyUtils.ultimateSingletonTarget(bean))
                .toList();
    }
}
