package io.reactorraft.internal.threads;

import io.reactorraft.spi.internal.Rounds;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Exceptions;
import reactor.core.scheduler.NonBlocking;
import reactor.core.scheduler.Scheduler;
import reactor.util.concurrent.Queues;

/**
 * One thread of a node, as a scheduler. It runs tasks in the order in which they come, and delayed ones when they are due.
 *
 * <p>A write is handed from thread to thread several times. Here that costs a place in a queue, and a wake if the thread sleeps.
 * Reactor's own single thread also takes a lock and sorts a heap.
 *
 * <p>Tasks have no limit here: each part of a node schedules one at a time, whatever waits in the part.
 */
public final class NodeThread implements Scheduler {
    private static final Logger LOG = LoggerFactory.getLogger(NodeThread.class);

    private final Queue<Task> tasks = Queues.<Task>unboundedMultiproducer().get();
    private final PriorityQueue<Task> delayed = new PriorityQueue<>(); // only this thread uses it
    private final AtomicBoolean started = new AtomicBoolean();
    private final Thread thread;
    private final Runnable wakeUp = this::unpark;
    private volatile boolean sleeps;

    /** When the thread wakes by itself from its latest sleep; 0: never. */
    private volatile long wakesNanos;

    private volatile boolean disposed;

    /** {@code mayBlock}: whether its tasks may. Reactor refuses to block on a thread whose tasks may not. */
    NodeThread(String name, boolean mayBlock) {
        thread = mayBlock ? new Thread(this::run, name) : new NonBlockingThread(this::run, name);
        thread.setDaemon(true);
    }

    @Override
    public Disposable schedule(Runnable work) {
        return put(new Task(this, work, 0));
    }

    @Override
    public Disposable schedule(Runnable work, long delay, TimeUnit unit) {
        return put(new Task(this, work, dueIn(delay, unit)));
    }

    @Override
    public Worker createWorker() {
        return new TaskWorker(this);
    }

    /** Ends the thread. Tasks that wait are forgotten, and one that runs is interrupted. */
    @Override
    public void dispose() {
        disposed = true;
        thread.interrupt();
    }

    @Override
    public boolean isDisposed() {
        return disposed;
    }

    /** Never 0, which stands for "at once". */
    private static long dueIn(long delay, TimeUnit unit) {
        return delay <= 0 ? 0 : (System.nanoTime() + unit.toNanos(delay)) | 1;
    }

    private Task put(Task task) {
        if (disposed) {
            throw Exceptions.failWithRejected();
        }
        tasks.add(task);
        if (sleeps) {
            if (!wakesInTimeFor(task)) {
                Rounds.wake(wakeUp);
            }
        } else if (!started.get() && started.compareAndSet(false, true)) {
            begin();
        }
        return task;
    }

    /** Busy loops set a timer for almost every write, and most are due after the one for which the thread waits. */
    private boolean wakesInTimeFor(Task task) {
        long wakes = wakesNanos;
        return task.dueNanos != 0 && wakes != 0 && task.dueNanos - wakes >= 0;
    }

    private void unpark() {
        LockSupport.unpark(thread);
    }

    private void begin() {
        try {
            thread.start();
        } catch (Throwable noThread) { // the process may have one for the next task
            started.set(false);
            throw noThread;
        }
    }

    private void run() {
        while (!disposed) {
            try {
                runNext();
            } catch (Throwable failed) { // the tasks after it run all the same
                report(failed);
            }
        }
        tasks.clear();
        delayed.clear();
    }

    /** Says that a task of this thread failed. */
    static void report(Throwable failed) {
        try {
            LOG.error("a task of {} failed", Thread.currentThread().getName(), failed);
        } catch (Throwable unsaid) {
            return; // logging may fail for the same reason, for instance for want of memory
        }
    }

    private void runNext() {
        Task task = takeDue();
        if (task == null) {
            task = tasks.poll();
        }
        if (task == null) {
            sleep();
        } else if (task.dueNanos != 0 && task.leftNanos() > 0) {
            delayed.add(task);
        } else {
            task.run();
        }
    }

    private @Nullable Task takeDue() {
        Task next = delayed.peek();
        return next == null || next.leftNanos() > 0 ? null : delayed.poll();
    }

    private void sleep() {
        Task next = delayed.peek();
        wakesNanos = next == null ? 0 : next.dueNanos;
        sleeps = true; // before the last check, so that a task which is added after it wakes this thread
        if (tasks.isEmpty() && !disposed) {
            if (next == null) {
                LockSupport.park(this);
            } else {
                LockSupport.parkNanos(this, next.leftNanos());
            }
        }
        sleeps = false;
        Thread.interrupted(); // a task's interrupt must not keep the thread awake
    }

    private static final class NonBlockingThread extends Thread implements NonBlocking {
        NonBlockingThread(Runnable work, String name) {
            super(work, name);
        }
    }

    private static final class Task extends ScheduledTask<NodeThread> implements Comparable<Task> {
        private final long dueNanos;

        Task(NodeThread thread, Runnable work, long dueNanos) {
            super(thread, work);
            this.dueNanos = dueNanos;
        }

        long leftNanos() {
            return dueNanos - System.nanoTime();
        }

        @Override
        public int compareTo(Task other) {
            return Long.compare(dueNanos - other.dueNanos, 0);
        }
    }
}
