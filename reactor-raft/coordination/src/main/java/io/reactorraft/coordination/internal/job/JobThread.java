package io.reactorraft.coordination.internal.job;

import io.reactorraft.coordination.internal.threads.Workers;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.scheduler.Scheduler;

/**
 * The serial queue on which all jobs of one process make their decisions, so that {@link JobRunner},
 * {@link JobBalancer} and {@link JobChanges} need no locks. It is one worker of Reactor's parallel scheduler.
 *
 * <p>Decisions call schedules, which are code of the application. So they must not run on the session's thread, where
 * they could delay heartbeats. Any thread may submit tasks.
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

    /**
     * Runs the task on this queue after a delay. The timer waits on another scheduler, because a worker searches the
     * list of all its tasks whenever a task ends, which is slow with the timers of thousands of jobs.
     */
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
