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

/** The threads of one store. They inherit no transaction or routing key from a caller, and end by themselves when idle. Thread-safe. */
final class StoreThreads {

    /** Threads that call the driver. More than one is busy only while the driver hangs. */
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

    /** One thread, which never calls a driver. */
    Scheduler serial() {
        return serial;
    }

    /** Runs work that may block. Cancelling does not interrupt it, since an interrupt closes the file of an embedded database. */
    <T> Mono<T> call(Callable<T> work) {
        return subscribe(Mono.fromCallable(work));
    }

    /** Subscribes on a thread that may block, and without the caller's context. The work goes on if the result is cancelled. */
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
