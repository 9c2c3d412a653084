package io.reactorraft.internal.threads;

import io.reactorraft.spi.internal.RaftSchedulers;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.scheduler.Scheduler;
import reactor.util.concurrent.Queues;

/**
 * Runs tasks of many threads on one worker, one after another, in the order in which they came. A burst of tasks wakes
 * the worker once.
 *
 * <p>The queue itself has no limit: its callers bound what they have outstanding. If a task throws, that is logged and
 * told to the queue's owner, and the next tasks run all the same.
 */
public final class SerialQueue implements Scheduler {
    private static final Logger LOG = LoggerFactory.getLogger(SerialQueue.class);

    private final Queue<Runnable> tasks =
            Queues.<Runnable>unboundedMultiproducer().get();
    private final AtomicInteger pending = new AtomicInteger();
    private final AtomicLong posted = new AtomicLong();
    private final Worker worker;
    private final Consumer<Throwable> thrown;
    private final WaitingStreams streams = new WaitingStreams(this);
    private volatile boolean ended;
    private volatile @Nullable Thread runner;
    private volatile long done;

    public SerialQueue(Scheduler scheduler) {
        this(scheduler, error -> {});
    }

    /** A queue whose owner is told, on the worker, what tasks throw. */
    public SerialQueue(Scheduler scheduler, Consumer<Throwable> thrown) {
        this.worker = scheduler.createWorker();
        this.thrown = thrown;
    }

    /** For streams that callers may open and cancel without a limit. */
    public WaitingStreams streams() {
        return streams;
    }

    /** For Reactor's operators. In contrast to Reactor's scheduler around an executor, the queue sees what a task throws. */
    @Override
    public Disposable schedule(Runnable task) {
        Disposable cancelled = Disposables.single();
        post(() -> {
            if (!cancelled.isDisposed()) {
                task.run();
            }
        });
        return cancelled;
    }

    @Override
    public Worker createWorker() {
        return new TaskWorker(this);
    }

    /** Runs the task on the worker. After {@link #end} it runs on the caller's thread, unless that is a timer's. */
    public void post(Runnable task) {
        tasks.add(task);
        posted.incrementAndGet();
        if (pending.getAndIncrement() == 0) {
            try {
                worker.schedule(this::drain);
            } catch (RejectedExecutionException ended) {
                RaftSchedulers.offTimers().schedule(this::drain);
            }
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // one drain at a time
    private void drain() {
        int seen = pending.get();
        runner = Thread.currentThread();
        do {
            for (int left = seen; left > 0; left--) { // no more at a time: what is done must not count as waiting
                runNext();
                done++;
                NodeCrew.callHelp();
            }
            seen = pending.addAndGet(-seen);
        } while (seen != 0);
    }

    private void runNext() {
        try {
            Objects.requireNonNull(tasks.poll()).run();
        } catch (Throwable failed) { // a subscriber's own failure must not silence the others
            report(failed);
        }
    }

    /** Logs what a task threw, and tells the owner. Any thread. */
    public void report(Throwable failed) {
        try {
            thrown.accept(failed); // first: logging may fail for the same reason
            LOG.error("a task failed; those after it go on", failed);
        } catch (Throwable unsaid) {
            return; // the tasks after it run all the same, or nobody would hear of the end
        }
    }

    /** Ends the worker, and runs {@code andThen}, once all tasks so far have run. */
    public void end(Runnable andThen) {
        post(() -> {
            ended = true;
            worker.dispose();
            andThen.run();
        });
    }

    /** How many tasks were ever posted. A task is counted before its {@link #post} returns. */
    long posted() {
        return posted.get();
    }

    /** About how many tasks wait. */
    public int backlog() {
        return pending.get();
    }

    /** Called by a task that does many things: it has not hung, however long all of them take. */
    @SuppressWarnings("NonAtomicVolatileUpdate")
    public // one task at a time
    void progressed() {
        done++;
    }

    /** Called between the steps of a long task, so that the work which those steps have made does not wait for its end. */
    public void callHelp() {
        NodeCrew.callHelp();
    }

    /** How many tasks have run. If this number stands still while others wait, a task blocks the worker. */
    public long done() {
        return done;
    }

    /** The thread of the latest task. */
    @Nullable
    Thread runner() {
        return runner;
    }

    public boolean ended() {
        return ended;
    }
}
