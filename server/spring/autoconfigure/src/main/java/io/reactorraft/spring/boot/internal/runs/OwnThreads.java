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
 * The threads that end work when its leadership ends. Reactor's shared schedulers and the node's signal thread also run the application's
 * code, which may keep them busy while another instance has begun. These threads end by themselves when they are idle.
 */
public final class OwnThreads {
    /** So many cancels may hang before another cancel has to wait. */
    public static final int MAX_CANCELS = 64;

    private static final Duration LOOK = Duration.ofMillis(100);
    private static final long IDLE_SECONDS = 1;
    private static final Scheduler CLOCK = clock();
    private static final Scheduler CANCELS = cancels();

    private OwnThreads() {}

    /** Repeats the end of {@code signal} on a thread that may block. */
    public static Mono<Void> after(Mono<?> signal) {
        return signal.then().publishOn(CANCELS);
    }

    /**
     * Completes on a thread that may block, once a leadership is lost. This stands in for a notice of the loss that is held up, so it
     * gives that notice the time of one more look.
     *
     * @param isLost must not block
     */
    public static Mono<Void> afterLoss(BooleanSupplier isLost) {
        return after(Flux.interval(LOOK, CLOCK)
                .filter(look -> isLost.getAsBoolean())
                .skip(1)
                .next());
    }

    /** Makes threads that may block, and that keep no process alive. */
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

    /** The queue has at most two tasks for each call that runs. */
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
