package io.reactorraft.wal.internal.files;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/**
 * A lock-free, single-threaded executor for the log store or snapshot store, which signals when its last task is done. The first task
 * starts the thread.
 *
 * <p>A Raft loop submits tasks and must not block, but the JDK's pools take a lock while they start or stop a thread. Reactor's schedulers
 * await their termination on a non-daemon thread that lingers for ten seconds, which delays the exit of the JVM.
 */
public final class StoreThread implements Executor {
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicReference<@Nullable Thread> thread = new AtomicReference<>();
    private final String name;
    private final AutoCloseable files;
    private volatile boolean ending;

    /** Creates the executor without starting its thread. The thread closes {@code files} after its last task. */
    public StoreThread(String name, AutoCloseable files) {
        this.name = name;
        this.files = files;
    }

    /** Either runs the task, or rejects it because the thread is stopping. A task is never dropped silently. */
    @Override
    public void execute(Runnable task) {
        if (!ending) {
            tasks.add(task);
            if (!ending) {
                wake();
                return;
            }
            if (!tasks.remove(task)) {
                return; // the stopping thread has already taken the task
            }
        }
        throw new RejectedExecutionException(name + " has ended");
    }

    /** Stops the thread at the first subscription. Completes when the queued tasks are done and the files are closed. */
    public Mono<Void> end() {
        return Mono.<Void>create(ended -> execute(() -> finish(ended))).cache();
    }

    private void wake() {
        Thread running = thread.get();
        if (running != null) {
            LockSupport.unpark(running);
            return;
        }
        Thread created = new Thread(this::work, name);
        created.setDaemon(true);
        if (thread.compareAndSet(null, created)) {
            start(created);
        } else {
            LockSupport.unpark(thread.get());
        }
    }

    private void start(Thread created) {
        try {
            created.start();
        } catch (OutOfMemoryError noThread) {
            thread.set(null); // the next task tries again
            throw noThread;
        }
    }

    private void work() {
        try {
            while (!ending) {
                if (!runNext()) {
                    LockSupport.park(this);
                }
            }
        } finally {
            if (!ending) { // a task has thrown, so a new thread runs the remaining tasks
                thread.set(null);
                wake();
            }
        }
    }

    private boolean runNext() {
        Thread.interrupted(); // clears the flag, which would otherwise close the next task's file
        Runnable task = tasks.poll();
        if (task != null) {
            task.run();
        }
        return task != null;
    }

    private void finish(MonoSink<Void> ended) {
        ending = true;
        try (files) {
            boolean ran = true;
            while (ran) {
                ran = runNext();
            }
        } catch (Exception | Error failed) {
            ended.error(failed);
        }
        ended.success(); // has no effect after an error
    }
}
