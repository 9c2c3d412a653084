package io.reactorraft.spring.boot.internal.schedules;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Delayed;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Detects {@link ScheduledTask#cancel()} for a task that {@link JobRegistrar} has taken from Spring, so that the job
 * stops on this instance. {@code ScheduledTask} is final, and only cancels the future that its scheduler has returned.
 * So this class acts as that future, and is never run. It is thread-safe.
 */
public final class TaskHandle extends FutureTask<Boolean> implements ScheduledFuture<Boolean> {
    private final Sinks.Empty<Void> cancelled = Sinks.empty();

    public TaskHandle() {
        super(() -> true);
    }

    /** Returns a registrar that runs nothing, and gives each {@code ScheduledTask} this handle as its future. */
    ScheduledTaskRegistrar registrar() {
        ScheduledTaskRegistrar registrar = new ScheduledTaskRegistrar();
        registrar.setTaskScheduler(new Answering(this));
        return registrar;
    }

    /** Completes when the task is cancelled, or its bean is destroyed. */
    public Mono<Void> cancelled() {
        return cancelled.asMono();
    }

    @Override
    protected void done() {
        cancelled.tryEmitEmpty();
    }

    /** Returns 0, because only the group knows the time of the next firing. */
    @Override
    public long getDelay(TimeUnit unit) {
        return 0;
    }

    @Override
    public int compareTo(Delayed other) {
        return Long.compare(0, other.getDelay(TimeUnit.NANOSECONDS));
    }

    /** A scheduler that ignores every task, and always returns the same future. */
    private record Answering(ScheduledFuture<?> future) implements TaskScheduler {
        @Override
        public ScheduledFuture<?> schedule(Runnable task, Trigger trigger) {
            return future;
        }

        @Override
        public ScheduledFuture<?> schedule(Runnable task, Instant start) {
            return future;
        }

        @Override
        public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Instant start, Duration period) {
            return future;
        }

        @Override
        public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Duration period) {
            return future;
        }

        @Override
        public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Instant start, Duration delay) {
            return future;
        }

        @Override
        public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Duration delay) {
            return future;
        }
    }
}
