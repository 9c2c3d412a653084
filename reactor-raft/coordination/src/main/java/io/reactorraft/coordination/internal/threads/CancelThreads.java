package io.reactorraft.coordination.internal.threads;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * The threads that cancel work which has lost its lock or leadership. A task takes an idle thread or starts a new one. At the limit, tasks
 * wait for the first thread that comes free. {@code boundedElastic} would bind each task to one thread, which may be blocked.
 */
public final class CancelThreads {
    /** So many calls of {@code cancel()} may block before the next call has to wait. */
    public static final int MAX_THREADS = 1_000;

    private static final long IDLE_SECONDS = 1;

    /** Cancels on the calling thread. A {@code cancel()} that throws is logged, and counts as returned. */
    public static final Scheduler CALLER = Schedulers.fromExecutor(Runnable::run);

    private CancelThreads() {}

    /** Creates such threads for Reactor. Idle threads end by themselves, so they need no shutdown. */
    public static Scheduler start(String name, int maxThreads) {
        return Schedulers.fromExecutor(pool(name, maxThreads));
    }

    /** Creates a pool of this kind. A running task is never interrupted. */
    public static Executor pool(String name, int maxThreads) {
        return pool(task -> daemon(task, name), maxThreads);
    }

    static Executor pool(ThreadFactory threads, int maxThreads) {
        HandOver queue = new HandOver();
        Executor pool = new ThreadPoolExecutor(
                0, maxThreads, IDLE_SECONDS, TimeUnit.SECONDS, queue, threads, (task, full) -> queue.put(task));
        return task -> submit(pool, task);
    }

    /** Takes the pool's own lock for a moment, which {@code BlockHoundRules} allows by this method's name. */
    private static void submit(Executor pool, Runnable task) {
        pool.execute(task);
    }

    public static Thread daemon(Runnable task, String name) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    /** Refuses an offer unless a thread is idle, which makes the pool start a thread. */
    private static final class HandOver extends LinkedTransferQueue<Runnable> {
        private static final long serialVersionUID = 1;

        @Override
        public boolean offer(Runnable task) {
            return tryTransfer(task);
        }

        /** An idle thread parks here, which {@code BlockHoundRules} allows by this method's name. */
        @Override
        @SuppressWarnings("RedundantOverride")
        public @Nullable Runnable poll(long timeout, TimeUnit unit) throws InterruptedException {
            return super.poll(timeout, unit);
        }
    }
}
