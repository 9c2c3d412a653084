package io.reactorraft.sql;

import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * The threads of one SQL store: a serial thread for the timers of {@link KeptConnection}, and a pool for
 * calls to the driver. A driver that hangs therefore blocks neither the caller nor the store's timeouts.
 *
 * <p>The threads inherit no thread-local values, so a caller's transaction or routing key cannot affect the store. They
 * end by themselves when idle, and need no shutdown. This class is thread-safe.
 */
final class StoreThreads {

    /**
     * The maximum number of threads that call the driver. Many threads are busy only while the driver hangs, when each
     * unanswered attempt to connect may hold a thread.
     */
    static final int MAX_THREADS = 2 * KeptConnection.FREQUENT_ATTEMPTS;

    private static final int IDLE_SECONDS = 5;

    private final Scheduler serial;
    private final Executor driver = pool("reactor-raft-sql-driver");

    StoreThreads() {
        ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(1, named("reactor-raft-sql"));
        executor.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        executor.allowCoreThreadTimeOut(true);
        executor.setRemoveOnCancelPolicy(true);
        serial = Schedulers.fromExecutorService(executor);
    }

    /** Returns the scheduler of the serial thread, which never calls a driver. */
    Scheduler serial() {
        return serial;
    }

    /**
     * Runs work that may block. Cancelling does not interrupt the work, because an interrupt closes the file of an
     * embedded database.
     */
    <T> Mono<T> call(Callable<T> work) {
        return subscribe(Mono.fromCallable(work));
    }

    /**
     * Subscribes to the work on a thread that may block, and without the caller's Reactor context. The work goes on if
     * the result is cancelled.
     */
    <T> Mono<T> subscribe(Mono<T> work) {
        return Mono.defer(() -> {
            Sinks.One<T> result = Sinks.one();
            driver.execute(() -> work.subscribe(result::tryEmitValue, result::tryEmitError, result::tryEmitEmpty));
            return result.asMono();
        });
    }

    private static Executor pool(String name) {
        return new ThreadPoolExecutor(
                0, MAX_THREADS, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), named(name), (task, pool) -> {
                    throw new DatabaseException(
                            MAX_THREADS
                                    + " earlier calls still wait in the driver. Give the driver a connect timeout and a socket timeout.");
                });
    }

    private static ThreadFactory named(String name) {
        ClassLoader application = Thread.currentThread().getContextClassLoader();
        return task -> {
            Thread thread = new Thread(null, task, name, 0, false);
            thread.setContextClassLoader(application);
            thread.setDaemon(true);
            return thread;
        };
    }
}
