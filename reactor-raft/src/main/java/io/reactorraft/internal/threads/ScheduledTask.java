package io.reactorraft.internal.threads;

import reactor.core.Disposable;
import reactor.core.scheduler.Scheduler;

/** A task that waits in a scheduler. The work is left out if the task or its scheduler is disposed before its turn comes. Any thread. */
class ScheduledTask<S extends Scheduler> implements Runnable, Disposable {
    final S scheduler;
    private final Runnable work;
    private volatile boolean cancelled;

    ScheduledTask(S scheduler, Runnable work) {
        this.scheduler = scheduler;
        this.work = work;
    }

    @Override
    public void run() {
        if (!cancelled && !scheduler.isDisposed()) {
            work.run();
        }
    }

    @Override
    public void dispose() {
        cancelled = true;
    }

    @Override
    public boolean isDisposed() {
        return cancelled;
    }
}
