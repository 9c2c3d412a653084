package io.reactorraft.rsocket.internal.network;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * The thread of the connections, as a node's loop uses it. Once a millisecond, a task waits until the thread has read its sockets. By
 * itself, Netty first runs all tasks that it finds, for up to a second. So a busy loop would leave heartbeats unread.
 */
final class LentThread implements Executor {

    /** For how long the thread may run tasks before it reads its sockets. */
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

    /** Netty runs a scheduled task only after it has looked at its sockets. */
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
                    // The thread ends, and this is its last chance to run the task.
                    if (done.isCancelled() && isTaken.compareAndSet(false, true)) {
                        task.run();
                    }
                });
        // A thread that has ended before the listener was added never calls it.
        if (scheduled.isCancelled() && isTaken.compareAndSet(false, true)) {
            throw new RejectedExecutionException("the thread of the connections has ended");
        }
    }
}
