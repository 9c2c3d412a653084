package io.reactorraft.spring.boot.internal.runs;

import java.time.Duration;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * The starter's own threads for cancelling work whose leadership has ended. Reactor's shared schedulers and the node's
 * signal thread also run the application's code. If that code kept them busy, a cancel would wait, and the work would
 * go on while another instance has already begun.
 *
 * <p>Jobs and {@code @LeaderOnly} calls of the whole process share these threads. The threads end by themselves when
 * they are idle, so they need no shutdown. Any thread may call this class.
 */
public final class OwnThreads {
    /**
     * The number of threads for cancels. A cancel runs the application's code and may hang. Further cancels wait only
     * when this many hang.
     */
    public static final int MAX_CANCELS = 64;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final long IDLE_SECONDS = 1;
    private static final Scheduler CLOCK = clock();
    private static final Scheduler CANCELS = cancels();

    private OwnThreads() {}

    /** Passes on the completion or the error of {@code signal}, on a thread that may block. */
    public static Mono<Void> after(Mono<?> signal) {
        return signal.then().publishOn(CANCELS);
    }

    /**
     * Polls a leadership, and completes on a thread that may block once the leadership is lost. This is the fallback
     * for a regular notice of the loss that is delayed. It therefore waits for one more poll, so that the regular
     * notice can come first.
     *
     * @param isLost must not block, because all polls share one thread
     */
    public static Mono<Void> afterLoss(BooleanSupplier isLost) {
        return after(Flux.interval(POLL_INTERVAL, CLOCK)
                .filter(poll -> isLost.getAsBoolean())
                .skip(1)
                .next());
    }

    /** Returns a factory of daemon threads, on which Reactor allows blocking calls. */
    public static ThreadFactory named(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }

    private static Scheduler clock() {
        ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(1, named("raft-leadership-clock"));
        thread.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        thread.allowCoreThreadTimeOut(true);
        thread.setRemoveOnCancelPolicy(true);
        return Schedulers.fromExecutorService(thread);
    }

    /**
     * Creates the pool for cancels. Its queue needs no limit, because it holds at most two tasks for each running call.
     */
    private static Scheduler cancels() {
        ThreadPoolExecutor threads = new ThreadPoolExecutor(
                MAX_CANCELS,
                MAX_CANCELS,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                named("raft-leadership-cancel"));
        threads.allowCoreThreadTimeOut(true);
        return Schedulers.fromExecutor(threads);
    }
}
