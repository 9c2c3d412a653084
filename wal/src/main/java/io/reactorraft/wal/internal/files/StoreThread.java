package io.reactorraft.wal.internal.files;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/**
 * A thread of a store, which tells when its last task is done. The first task starts the thread.
 *
 * <p>A node's loop hands tasks over, so that takes no lock. The JDK's pools take one while they start or end a thread. Reactor's
 * schedulers await their end on a thread that is no daemon and stays for ten seconds, which delays the end of a program.
 */
public final class StoreThread implements Executor {
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean started = new AtomicBoolean();
    private final AutoCloseable files;
    private final Thread thread;
    private volatile boolean ending;

    /** The thread closes {@code files} after its last task. */
    public StoreThread(String name, AutoCloseable files) {
        this.files = files;
        this.thread = new Thread(this::work, name);
        thread.setDaemon(true);
    }

    /** The task either runs, or is refused because the thread ends. */
    @Override
    public void execute(Runnable task) {
        if (!ending) {
            tasks.add(task);
            if (!ending || !tasks.remove(task)) {
                wake();
                return;
            }
        }
        throw new RejectedExecutionException(thread.getName() + " has ended");
    }

    /** The first subscriber ends the thread. Completes when the tasks that wait are done, and the files are closed. */
    public Mono<Void> end() {
        return Mono.<Void>create(ended -> execute(() -> finish(ended))).cache();
    }

    private void wake() {
        if (started.compareAndSet(false, true)) {
            thread.start();
        } else {
            LockSupport.unpark(thread);
        }
    }

    private void work() {
        runWaitingTasks();
        while (!ending) {
            LockSupport.park(this);
            runWaitingTasks();
        }
    }

    private void runWaitingTasks() {
        while (true) {
            Thread.interrupted(); // an interrupt would close the file that the next task reads
            Runnable task = tasks.poll();
            if (task == null) {
                return;
            }
            try {
                task.run();
            } catch (RuntimeException | Error failed) {
                thread.getUncaughtExceptionHandler().uncaughtException(thread, failed);
            }
        }
    }

    private void finish(MonoSink<Void> ended) {
        ending = true;
        try (files) {
            runWaitingTasks();
        } catch (Exception | Error failed) {
            ended.error(failed);
        }
        ended.success(); // without effect after an error
    }
}
