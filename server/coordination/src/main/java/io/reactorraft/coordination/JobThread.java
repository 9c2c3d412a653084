package io.reactorraft.coordination;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import reactor.core.Disposable;
import reactor.core.scheduler.Scheduler;

/**
 * Where the jobs of one process decide, one task after another. Schedules are code of the application, so this is not the owner's thread.
 */
final class JobThread {
    private final Scheduler.Worker worker;

    JobThread(Workers workers) {
        this.worker = workers.signals().createWorker(); // has no thread of its own, so it needs no disposing
    }

    void execute(Runnable task) {
        worker.schedule(task);
    }

    Disposable after(Duration delay, Runnable task) {
        return worker.schedule(task, Math.max(0, delay.toMillis()), TimeUnit.MILLISECONDS);
    }
}
