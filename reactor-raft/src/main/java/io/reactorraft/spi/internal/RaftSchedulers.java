package io.reactorraft.spi.internal;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import reactor.core.scheduler.NonBlocking;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * The schedulers for work that keeps a group or a session alive. They exist because an application may exhaust Reactor's shared schedulers,
 * even with threads that are waiting for the group. Only nodes, clients, storage implementations and transports may use them. They are
 * shared across the process, so do not dispose of them.
 */
public final class RaftSchedulers {

    /** The maximum number of blocking tasks that run concurrently. Further tasks wait for a thread. */
    static final int MAX_BLOCKING_THREADS = 256;

    private static final int TIMER_THREADS = 2;
    private static final int IDLE_SECONDS = 60;

    /**
     * Creates the schedulers without Reactor's installed factory. Otherwise, if a test with virtual time loaded this class first, the
     * shared schedulers would keep using virtual time.
     */
    private static final Schedulers.Factory REAL_TIME = new Schedulers.Factory() {};

    private static final Scheduler TIMERS =
            started(REAL_TIME.newParallel(TIMER_THREADS, daemons("timer", TimerThread::new)));

    private static final Scheduler BLOCKING = started(REAL_TIME.newBoundedElastic(
            MAX_BLOCKING_THREADS,
            Schedulers.DEFAULT_BOUNDED_ELASTIC_QUEUESIZE,
            daemons("blocking", Thread::new),
            IDLE_SECONDS));

    private static final Scheduler OFF_TIMERS = Schedulers.fromExecutor(task -> {
        if (Thread.currentThread() instanceof TimerThread) {
            BLOCKING.schedule(task);
        } else {
            task.run();
        }
    });

    private RaftSchedulers() {}

    /** Returns the scheduler for timeouts and short non-blocking tasks. */
    public static Scheduler timers() {
        return TIMERS;
    }

    /** Returns the scheduler for tasks that read files or make other blocking system calls. */
    public static Scheduler blocking() {
        return BLOCKING;
    }

    /**
     * Returns a scheduler for tasks that call the application. It runs a task on the calling thread, or on
     * {@link #blocking} if the calling thread belongs to {@link #timers}.
     */
    public static Scheduler offTimers() {
        return OFF_TIMERS;
    }

    private static Scheduler started(Scheduler scheduler) {
        scheduler.init();
        return scheduler;
    }

    private static ThreadFactory daemons(String purpose, BiFunction<Runnable, String, Thread> kind) {
        AtomicLong made = new AtomicLong();
        return work -> {
            Thread thread = kind.apply(work, "reactor-raft-" + purpose + "-" + made.incrementAndGet());
            thread.setDaemon(true);
            return thread;
        };
    }

    private static final class TimerThread extends Thread implements NonBlocking {

        TimerThread(Runnable work, String name) {
            super(work, name);
        }
    }
}
