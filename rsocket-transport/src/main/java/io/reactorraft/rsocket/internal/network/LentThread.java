package io.reactorraft.rsocket.internal.network;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * Runs a node's Raft loop on the I/O thread. Once a millisecond, the loop's next task waits until the thread has read its sockets.
 * Netty would otherwise run queued tasks for up to a second first, so a busy Raft loop would leave heartbeats unread.
 */
final class LentThread implements Executor {

    static final long MAX_WITHOUT_READING_NANOS = 1_000_000;

    private final EventLoop thread;
    private final LongSupplier nanoTime;
    private volatile long readNanos;

    LentThread(EventLoop thread, LongSupplier nanoTime) {
        this.thread = thread;
        this.nanoTime = nanoTime;
        this.readNanos = nanoTime.getAsLong();
    }

    @Override
    public void execute(Runnable task) {
        if (nanoTime.getAsLong() - readNanos < MAX_WITHOUT_READING_NANOS || thread.isShuttingDown()) {
            thread.execute(task);
        } else {
            afterReading(task);
        }
    }

    /** Schedules the task with no delay, because Netty polls its sockets before it runs a scheduled task. */
    private void afterReading(Runnable task) {
        AtomicBoolean isTaken = new AtomicBoolean();
        Future<?> scheduled = thread.schedule(
                        () -> {
                            readNanos = nanoTime.getAsLong();
                            task.run();
                        },
                        0,
                        TimeUnit.NANOSECONDS)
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
