package io.reactorraft.spring.boot.internal.schedules;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.FixedDelayTask;
import org.springframework.scheduling.config.FixedRateTask;
import org.springframework.scheduling.config.OneTimeTask;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.config.Task;

/** Takes the tasks of {@link io.reactorraft.spring.LeaderOnly} methods from Spring, and starts them when Spring starts its own. Thread-safe. */
public final class JobRegistrar extends ScheduledTaskRegistrar {
    private static final ThreadLocal<Reading> READING = new ThreadLocal<>();

    private final Map<Object, Taken> byId = new LinkedHashMap<>();
    private boolean isStarted;

    /** An annotation that Spring is reading. */
    public interface Reading {
        /** Null: the task stays Spring's own. */
        @Nullable
        Taken take(Task task);
    }

    /**
     * A task of a marked method.
     *
     * @param id no two tasks may share it
     * @param keepsItsTimer whether Spring still runs the task
     */
    public record Taken(
            Object id, ScheduledMethod method, boolean keepsItsTimer, Consumer<ScheduledTaskRegistrar> start) {}

    public void read(Reading annotation, Runnable spring) {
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
        ScheduledTaskRegistrar other = take(task);
        return other == null ? super.scheduleCronTask(task) : other.scheduleCronTask(task);
    }

    @Override
    public @Nullable ScheduledTask scheduleFixedDelayTask(FixedDelayTask task) {
        ScheduledTaskRegistrar other = take(task);
        return other == null ? super.scheduleFixedDelayTask(task) : other.scheduleFixedDelayTask(task);
    }

    @Override
    public @Nullable ScheduledTask scheduleFixedRateTask(FixedRateTask task) {
        ScheduledTaskRegistrar other = take(task);
        return other == null ? super.scheduleFixedRateTask(task) : other.scheduleFixedRateTask(task);
    }

    @Override
    public @Nullable ScheduledTask scheduleOneTimeTask(OneTimeTask task) {
        ScheduledTaskRegistrar other = take(task);
        return other == null ? super.scheduleOneTimeTask(task) : other.scheduleOneTimeTask(task);
    }

    /** Answers the registrar that makes Spring's handle of the task; null: the task stays Spring's own. */
    private @Nullable ScheduledTaskRegistrar take(Task task) {
        Reading now = READING.get();
        Taken taken = now == null ? null : now.take(task);
        if (taken == null) {
            return null;
        }
        boolean startsNow = add(taken);
        taken.method.handle().cancelled().doFinally(signal -> remove(taken)).subscribe();
        if (startsNow) {
            taken.start.accept(this);
        }
        return taken.keepsItsTimer ? null : taken.method.handle().registrar();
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
        all.forEach(each -> each.start.accept(this));
    }

    /** Spring passes the bean with its proxy or without. */
    public synchronized List<ScheduledMethod> jobsOf(Object bean) {
        return byId.values().stream()
                .map(Taken::method)
                .filter(method -> bare(method.bean()) == bare(bean))
                .toList();
    }

    private static Object bare(Object bean) {
        Object target = AopProxyUtils.getSingletonTarget(bean);
        return target == null ? bean : bare(target);
    }
}
