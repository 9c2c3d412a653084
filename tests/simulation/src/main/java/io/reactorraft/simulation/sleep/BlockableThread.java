package io.reactorraft.simulation.sleep;

import io.reactorraft.testkit.internal.processes.SimulatedProcess;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.scheduler.Scheduler;

/** A thread of a simulated process that can get stuck. Its tasks then wait, and run in their order afterwards. */
final class BlockableThread implements Scheduler {
    private final Scheduler thread;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private boolean isBlocked;

    BlockableThread(SimulatedProcess process) {
        this.thread = process.newThread();
    }

    boolean isBlocked() {
        return isBlocked;
    }

    void block() {
        isBlocked = true;
    }

    void release() {
        thread.schedule(() -> {
            isBlocked = false;
            while (!waiting.isEmpty()) {
                waiting.remove().run();
            }
        });
    }

    @Override
    public Disposable schedule(Runnable task) {
        return createWorker().schedule(task);
    }

    @Override
    public Disposable schedule(Runnable task, long delay, TimeUnit unit) {
        return createWorker().schedule(task, delay, unit);
    }

    @Override
    public Worker createWorker() {
        Worker worker = thread.createWorker();
        return new Worker() {
            @Override
            public Disposable schedule(Runnable task) {
                return schedule(task, 0, TimeUnit.NANOSECONDS);
            }

            @Override
            public Disposable schedule(Runnable task, long delay, TimeUnit unit) {
                Disposable handle = Disposables.single();
                worker.schedule(() -> run(task, handle), delay, unit);
                return handle;
            }

            @Override
            public void dispose() {
                worker.dispose();
            }
        };
    }

    private void run(Runnable task, Disposable handle) {
        if (isBlocked) {
            waiting.add(() -> run(task, handle));
        } else if (!handle.isDisposed()) {
            task.run();
        }
    }
}
