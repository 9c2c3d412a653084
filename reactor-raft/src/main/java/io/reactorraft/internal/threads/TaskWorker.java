package io.reactorraft.internal.threads;

import java.util.concurrent.TimeUnit;
import reactor.core.Disposable;
import reactor.core.Exceptions;
import reactor.core.scheduler.Scheduler;

/** A worker of a node's own scheduler. Once it is disposed, it takes no more tasks, and those that wait do not run. */
public final class TaskWorker implements Scheduler.Worker {
    private final Scheduler scheduler;
    private volatile boolean disposed;

    public TaskWorker(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    @Override
    public Disposable schedule(Runnable work) {
        return scheduler.schedule(whileUsed(work));
    }

    @Override
    public Disposable schedule(Runnable work, long delay, TimeUnit unit) {
        return scheduler.schedule(whileUsed(work), delay, unit);
    }

    private Runnable whileUsed(Runnable work) {
        if (disposed) {
            throw Exceptions.failWithRejected();
        }
        return () -> {
            if (!disposed) {
                work.run();
            }
        };
    }

    @Override
    public void dispose() {
        disposed = true;
    }

    @Override
    public boolean isDisposed() {
        return disposed;
    }
}
