package io.reactorraft.coordination.internal.threads;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import reactor.core.scheduler.Scheduler;

/**
 * Runs a lone task at once, and under load collects tasks for a moment. Waking a thread for each change of a watched row would cost more
 * than the change. Its callers bound the tasks. Thread-safe.
 */
public final class PacedExecutor implements Executor {

    static final Duration PAUSE = Duration.ofMillis(10);

    private final Scheduler scheduler;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    public PacedExecutor(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        wake();
    }

    private void wake() {
        if (!tasks.isEmpty() && isScheduled.compareAndSet(false, true)) {
            scheduler.schedule(this::drain);
        }
    }

    private void drain() {
        if (tasks.isEmpty()) {
            isScheduled.set(false);
            wake();
            return;
        }
        try {
            for (int left = tasks.size(); left > 0; left--) {
                tasks.remove().run();
            }
        } finally {
            scheduler.schedule(this::drain, PAUSE.toMillis(), TimeUnit.MILLISECONDS);
        }
    }
}
