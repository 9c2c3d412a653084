package io.reactorraft.coordination.internal.job;

import io.reactorraft.coordination.internal.threads.Workers;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.scheduler.Scheduler;

/**
 * Where the jobs of one process decide, one task after another. Schedules are code of the application, so this is not the owner's thread.
 */
final class JobThread {
    private final Scheduler.Worker worker;
    private final Scheduler timers;

    JobThread(Workers workers) {
        this.worker = workers.signals().createWorker(); // has no thread of its own, so it needs no disposing
        this.timers = workers.owner();
    }

    void execute(Runnable task) {
        worker.schedule(task);
    }

    /** A worker searches the list of all its tasks when one ends. So the timers of thousands of jobs must not wait there. */
    Disposable after(Duration delay, Runnable task) {
        Disposable.Swap timer = Disposables.swap();
        Runnable unlessDisposed = () -> {
            if (!timer.isDisposed()) {
                task.run();
            }
        };
        timer.update(
                timers.schedule(() -> execute(unlessDisposed), Math.max(0, delay.toMillis()), TimeUnit.MILLISECONDS));
        return timer;
    }
}
