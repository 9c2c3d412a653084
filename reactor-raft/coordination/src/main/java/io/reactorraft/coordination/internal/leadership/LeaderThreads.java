package io.reactorraft.coordination.internal.leadership;

import io.reactorraft.coordination.internal.threads.CancelThreads;
import io.reactorraft.coordination.internal.threads.Workers;
import java.time.Duration;
import java.util.concurrent.ThreadFactory;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * The threads of held leaderships. The application may keep Reactor's shared schedulers and the node's signal thread
 * busy. If a cancel waited for those threads, the work would continue after another instance has started it.
 *
 * @param timer detects a loss, and times handovers. Its tasks must not block
 * @param signals completes the subscribers of cancelled work. It is looked up late, since an application may configure
 *     Reactor's schedulers while it starts
 * @param cancels cancels work. Its tasks may block
 */
public record LeaderThreads(Scheduler timer, Supplier<Scheduler> signals, Scheduler cancels) {
    /** Further cancels wait while this many block. Draining can cancel thousands of streams, so locks have separate threads. */
    public static final int MAX_CANCELS = 64;

    private static final Scheduler CANCELS = CancelThreads.start("raft-leadership-cancel", MAX_CANCELS);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Scheduler CLOCK = Workers.timer(daemons("raft-leadership-clock"), Duration.ofSeconds(1));

    /** Returns the threads that the whole process shares. They end when they are idle, so they need no shutdown. */
    public static LeaderThreads shared() {
        return new LeaderThreads(CLOCK, Workers::ofTheApplication, CANCELS);
    }

    /** Returns a factory of daemon threads, on which Reactor allows blocking calls. */
    public static ThreadFactory daemons(String name) {
        return task -> CancelThreads.daemon(task, name);
    }

    /** Passes on the completion or the error of {@code signal}, on a thread that may block. */
    public Mono<Void> after(Mono<?> signal) {
        return signal.hide().then().publishOn(cancels);
    }

    /**
     * Polls a leadership, and completes on a thread that may block once the leadership is lost. This is the fallback
     * for a delayed signal of the loss, so it waits for one more poll to let that signal come first.
     */
    Mono<Void> afterLoss(BooleanSupplier isLost) {
        return after(Flux.interval(POLL_INTERVAL, timer)
                .filter(poll -> isLost.getAsBoolean())
                .skip(1)
                .next());
    }
}
