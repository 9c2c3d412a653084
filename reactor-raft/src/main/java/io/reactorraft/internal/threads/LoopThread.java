package io.reactorraft.internal.threads;

import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.Exceptions;
import reactor.core.scheduler.Scheduler;
import reactor.util.concurrent.Queues;

/**
 * The scheduler of a node's loop. It runs one task after another, on the transport's thread if the transport lends one,
 * and otherwise on the node's own thread. On the transport's thread, a message reaches the core and its answer reaches
 * the socket without waking a thread.
 *
 * <p>The node's own thread always keeps time. It also takes over if the transport ends before the node.
 */
final class LoopThread implements Scheduler {
    private final Scheduler own;
    private final Supplier<@Nullable Executor> lent;
    private final Executor whenDue;
    private final Queue<Runnable> tasks =
            Queues.<Runnable>unboundedMultiproducer().get();
    private final AtomicInteger waiting = new AtomicInteger();
    private final Runnable next = this::runNext;

    /** {@code lent} answers the transport's thread, or null while it lends none. */
    LoopThread(Scheduler own, Supplier<@Nullable Executor> lent) {
        this(own, lent, Runnable::run);
    }

    /** A delayed task that is due goes through {@code whenDue}. */
    LoopThread(Scheduler own, Supplier<@Nullable Executor> lent, Executor whenDue) {
        this.own = own;
        this.lent = lent;
        this.whenDue = whenDue;
    }

    /** Another loop on the same own thread. */
    LoopThread borrowing(Supplier<@Nullable Executor> other) {
        return new LoopThread(own, other, whenDue);
    }

    @Override
    public Disposable schedule(Runnable work) {
        Disposable task = Disposables.single();
        put(work, task);
        return task;
    }

    @Override
    public Disposable schedule(Runnable work, long delay, TimeUnit unit) {
        if (isDisposed()) {
            throw Exceptions.failWithRejected();
        }
        Disposable task = Disposables.single();
        Runnable due = () -> {
            if (!task.isDisposed() && !isDisposed()) {
                add(work, task);
            }
        };
        return Disposables.composite(own.schedule(() -> whenDue.execute(due), delay, unit), task);
    }

    @Override
    public Worker createWorker() {
        return new TaskWorker(this);
    }

    @Override
    public void dispose() {
        own.dispose();
    }

    @Override
    public boolean isDisposed() {
        return own.isDisposed();
    }

    /** The work is left out if its task is disposed before its turn comes. */
    private void put(Runnable work, Disposable task) {
        if (isDisposed()) {
            throw Exceptions.failWithRejected();
        }
        add(work, task);
    }

    private void add(Runnable work, Disposable task) {
        tasks.add(() -> {
            if (!task.isDisposed()) {
                work.run();
            }
        });
        if (waiting.getAndIncrement() == 0) {
            runSoon();
        }
    }

    private void runSoon() {
        Executor thread = lent.get();
        if (thread != null) {
            try {
                thread.execute(next);
                return;
            } catch (RejectedExecutionException ended) {
                // The transport has ended, so its thread runs none of the tasks any more.
            }
        }
        own.schedule(next);
    }

    /** One task only: the thread has other work, too. */
    private void runNext() {
        try {
            Runnable task = tasks.poll();
            if (task != null && !isDisposed()) {
                task.run();
            }
        } finally {
            if (waiting.decrementAndGet() > 0 && !isDisposed()) {
                runSoon();
            }
        }
    }
}
