package io.reactorraft.internal.check;

import io.reactorraft.spi.internal.RaftSchedulers;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Hashes captured states one at a time, on a thread that may block. Each task keeps a state in memory, so only the latest task waits.
 *
 * <p><b>Threads.</b> Any.
 */
final class HashQueue {
    private final Scheduler.Worker worker;
    private final AtomicReference<@Nullable Runnable> waiting = new AtomicReference<>();

    HashQueue(Scheduler timers) {
        // By way of the timers, so that virtual time stays on its one thread.
        Executor mayBlock =
                task -> timers.schedule(() -> RaftSchedulers.offTimers().schedule(task));
        this.worker = Schedulers.fromExecutor(mayBlock, true).createWorker();
    }

    /** Replaces a task that has not begun yet. */
    void offer(Runnable task) {
        if (waiting.getAndSet(task) == null) {
            worker.schedule(
                    () -> Objects.requireNonNull(waiting.getAndSet(null)).run());
        }
    }
}
