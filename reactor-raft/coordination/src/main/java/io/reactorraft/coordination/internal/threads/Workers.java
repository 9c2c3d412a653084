package io.reactorraft.coordination.internal.threads;

import java.time.Duration;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import reactor.core.scheduler.NonBlocking;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.util.retry.Retry;

/**
 * The schedulers and the clock of the coordination.
 *
 * @param owner one thread, which keeps the session alive and judges it. No code of the application runs there
 * @param signals runs the application's work, and tells it how a hold has ended
 * @param cancels cancels work that has lost its name; a task may block, and delays no other task
 * @param nanoTime never falls, whatever becomes of the clock of the machine
 */
public record Workers(Scheduler owner, Scheduler signals, Scheduler cancels, LongSupplier nanoTime) {
    private static final Duration IDLE_TIME = Duration.ofSeconds(10);
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    /** For work whose {@code cancel()} never blocks. */
    public Workers(Scheduler owner, Scheduler signals, LongSupplier nanoTime) {
        this(owner, signals, signals, nanoTime);
    }

    /** The threads end by themselves once nothing is left to do. */
    public static Workers start(String instance) {
        Scheduler owner = timer(work -> new OwnerThread(work, instance), IDLE_TIME);
        Scheduler cancels = CancelThreads.start("raft-cancel-" + instance, CancelThreads.MAX_THREADS);
        return new Workers(owner, ofTheApplication(), cancels, System::nanoTime);
    }

    /** Returns the scheduler on which the application's own work runs. */
    public static Scheduler ofTheApplication() {
        return Schedulers.parallel();
    }

    /** Creates a timer with one thread, which ends after it has been idle for the given time. */
    public static Scheduler timer(ThreadFactory thread, Duration idleTime) {
        ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(1, thread);
        executor.setKeepAliveTime(idleTime.toSeconds(), TimeUnit.SECONDS);
        executor.allowCoreThreadTimeOut(true);
        executor.setRemoveOnCancelPolicy(true);
        return Schedulers.fromExecutorService(executor);
    }

    /** Tries again for ever, with a pause. */
    public Retry retry() {
        return Retry.fixedDelay(Long.MAX_VALUE, RETRY_DELAY).scheduler(owner);
    }

    private static final class OwnerThread extends Thread implements NonBlocking {
        OwnerThread(Runnable work, String instance) {
            super(work, "raft-coordination-" + instance);
            setDaemon(true);
        }
    }
}
