package io.reactorraft.rsocket.internal.network;

import io.netty.channel.SingleThreadEventLoop;
import io.netty.util.concurrent.Future;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * Runs a node's Raft loop on the I/O thread. If the thread has had tasks without a break for a millisecond, the loop's next task waits
 * until the thread has read its sockets. Netty would otherwise run queued tasks for up to a second first, so a busy Raft loop would leave
 * heartbeats unread.
 */
final class LentThread implements Executor {

    static final long MAX_WITHOUT_READING_NANOS = 1_000_000;

    private final SingleThreadEventLoop thread;
    private final LongSupplier nanoTime;
    private final Runnable beforeReading = this::endTasks;
    private volatile boolean runsTasks;
    private volatile long readNanos;

    LentThread(SingleThreadEventLoop thread, LongSupplier nanoTime) {
        this.thread = thread;
        this.nanoTime = nanoTime;
    }

    @Override
    public void execute(Runnable task) {
        Runnable noted = () -> {
            beginTasks();
            task.run();
        };
        if (!runsTasks || nanoTime.getAsLong() - readNanos < MAX_WITHOUT_READING_NANOS || thread.isShuttingDown()) {
            thread.execute(noted);
        } else {
            afterReading(noted);
        }
    }

    private void beginTasks() {
        if (!runsTasks && !thread.isShuttingDown()) {
            readNanos = nanoTime.getAsLong();
            runsTasks = true;
            thread.executeAfterEventLoopIteration(beforeReading);
        }
    }

    private void endTasks() {
        runsTasks = false;
    }

    /** Schedules the task with no delay, because Netty polls its sockets before it runs a scheduled task. */
    private void afterReading(Runnable task) {
        AtomicBoolean isTaken = new AtomicBoolean();
        Future<?> scheduled = thread.schedule(task, 0, TimeUnit.NANOSECONDS)
                .addListener(done -> {
                    // The thread is shutting down, so this is its last chance to run the task.
                    if (done.isCancelled() && isTaken.compareAndSet(false, true)) {
                        task.run();
                    }
                });
        // If the thread stopped before the listener was added, the listener is never called.
        if (scheduled.isCancelled() && isTaken.compareAndSet(false, true)) {
            throw new RejectedExecutionException("the thread of the connections has ended");
        }
    }
}
