package io.reactorraft.internal.threads;

import io.reactorraft.spi.internal.Rounds;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.Exceptions;
import reactor.core.scheduler.Scheduler;
import reactor.util.concurrent.Queues;

/**
 * The scheduler of a node's loop, or of many loops of a host. It runs one task after another, on the transport's thread if the transport
 * lends one, and otherwise on its own thread. On the transport's thread, a message reaches the core and its answer reaches
 * the socket without waking a thread.
 *
 * <p>The tasks that are ready run as one {@linkplain Rounds round}. A task that comes meanwhile waits for the next round, so a busy loop has
 * one turn in each round. Between two rounds the thread does its other work, such as reading and writing sockets.
 *
 * <p>The own thread always keeps time. It also takes over if the transport ends before the node.
 */
final class LoopThread implements Scheduler {
    private final Scheduler own;
    private final Supplier<@Nullable Executor> lent;
    private final Rounds rounds;
    private final DueTasks dueTasks = new DueTasks(this::add);
    private final Queue<Runnable> tasks =
            Queues.<Runnable>unboundedMultiproducer().get();
    private final AtomicInteger waiting = new AtomicInteger();

    /** Whether a round runs, or has been handed to a thread. */
    private final AtomicBoolean hasRound = new AtomicBoolean();

    private final Runnable wakeUp = this::beginRound;
    private final Runnable round = this::runRound;
    private final Runnable next = this::runNext;

    /** {@code lent} answers the transport's thread, or null while it lends none. */
    LoopThread(Scheduler own, Supplier<@Nullable Executor> lent) {
        this(own, lent, System::nanoTime);
    }

    LoopThread(Scheduler own, Supplier<@Nullable Executor> lent, LongSupplier nanoTime) {
        this.own = own;
        this.lent = lent;
        this.rounds = new Rounds(nanoTime, NodeThread::report);
    }

    /** Another loop on the same own thread. */
    LoopThread borrowing(Supplier<@Nullable Executor> other) {
        return new LoopThread(own, other);
    }

    @Override
    public Disposable schedule(Runnable work) {
        ScheduledTask<?> task = newTask(work);
        add(task);
        return task;
    }

    @Override
    public Disposable schedule(Runnable work, long delay, TimeUnit unit) {
        ScheduledTask<?> task = newTask(work);
        return Disposables.composite(own.schedule(() -> dueTasks.execute(task), delay, unit), task);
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

    private ScheduledTask<?> newTask(Runnable work) {
        if (isDisposed()) {
            throw Exceptions.failWithRejected();
        }
        return new ScheduledTask<>(this, work);
    }

    private void add(Runnable task) {
        tasks.add(task);
        waiting.incrementAndGet(); // before the check, so that a round which ends after the check finds the task
        if (!hasRound.get()) {
            Rounds.wake(wakeUp);
        }
    }

    private void beginRound() {
        if (waiting.get() > 0 && !isDisposed() && hasRound.compareAndSet(false, true)) {
            try {
                runSoon();
            } catch (RuntimeException | Error noThread) {
                hasRound.set(false); // the next task tries again
                if (!isDisposed()) {
                    throw noThread;
                }
            }
        }
    }

    private void runSoon() {
        Executor thread = lent.get();
        if (thread != null) {
            try {
                thread.execute(round);
                return;
            } catch (RejectedExecutionException ended) {
                // The transport has ended, so its thread runs none of the tasks any more.
            }
        }
        own.schedule(round);
    }

    private void runRound() {
        try {
            rounds.run(waiting.get(), next);
        } finally {
            hasRound.set(false);
            beginRound();
        }
    }

    private void runNext() {
        waiting.decrementAndGet();
        try {
            Objects.requireNonNull(tasks.poll()).run();
        } catch (Throwable failed) { // the tasks after it run all the same
            NodeThread.report(failed);
        }
    }
}
