package io.reactorraft.spi;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import reactor.core.scheduler.NonBlocking;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * The schedulers for work that keeps a group or a session alive. An application may fill Reactor's shared schedulers, even with threads that
 * wait for the group. These schedulers are for nodes, clients, stores and transports alone. All of those in a process share them, so do not
 * dispose of them.
 */
public final class RaftSchedulers {

    /** So many tasks may block before a task waits for another. */
    static final int MAX_BLOCKING_THREADS = 256;

    private static final int TIMER_THREADS = 2;
    private static final int IDLE_SECONDS = 60;

    /** Not the installed factory: a test with virtual time may be the first to load this class. */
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

    /** Runs time limits and short tasks that never block. */
    public static Scheduler timers() {
        return TIMERS;
    }

    /** Runs tasks that read files or ask the operating system. */
    public static Scheduler blocking() {
        return BLOCKING;
    }

    /** Runs tasks that call the application: at once, or on {@link #blocking} if the caller is a thread of {@link #timers}. */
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
