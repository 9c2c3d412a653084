package io.reactorraft.internal.threads;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Exceptions;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * The threads of a node that apply commands and tell subscribers: one for each of these two duties, and each does either.
 *
 * <p>Usually one thread does both in turn, because waking another one takes longer than that. But once it has been at one task for
 * {@value #PATIENCE_NANOS} ns, the other thread does what waits. So neither duty holds up the other one.
 *
 * <p>Reactor refuses to block in a task that must not, whichever thread runs it.
 */
public final class NodeCrew {
    /** How long a thread may be at one task before another thread does what waits. */
    static final long PATIENCE_NANOS = 1_000_000;

    /** How long that may go unnoticed if the task hangs. */
    static final long MOST_PATIENCE_MILLIS = 20;

    private static final boolean IS_KNOWN_TO_REACTOR = tellReactor();

    private final Queue<Task> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger duties = new AtomicInteger();
    private final AtomicBoolean isWatched = new AtomicBoolean();
    private final Scheduler timers;
    private final List<CrewThread> threads;
    private volatile boolean started;

    NodeCrew(String name, Scheduler timers) {
        this.timers = timers;
        threads = List.of(new CrewThread(name + "-1"), new CrewThread(name + "-2"));
    }

    /** Early releases of Reactor 3.6 lack the method, and judge a thread by its class alone. */
    private static boolean tellReactor() {
        try {
            Predicate<Thread> predicate = NodeCrew::mustNotBlock;
            Schedulers.class
                    .getMethod("registerNonBlockingThreadPredicate", Predicate.class)
                    .invoke(null, predicate);
            return true;
        } catch (ReflectiveOperationException olderReactor) {
            return false;
        }
    }

    /** Whether Reactor can tell the duties of one thread apart. If not, each duty needs a thread of its own. */
    static boolean isSupported() {
        return IS_KNOWN_TO_REACTOR;
    }

    /** Whether this thread does what must not block. */
    public static boolean mustNotBlock(Thread thread) {
        Duty now = thread instanceof CrewThread worker ? worker.duty : null;
        return now != null && !now.mayBlock;
    }

    /** Whether what this thread does may block at one time and not at another. */
    public static boolean isCrewThread(Thread thread) {
        return thread instanceof CrewThread;
    }

    /** Called by a task that does many things, between two of them. What else waits does not wait for all. */
    public static void callHelp() {
        if (Thread.currentThread() instanceof CrewThread worker
                && !worker.crew().tasks.isEmpty()) {
            worker.crew().call();
        }
    }

    /** A duty of this crew. Whoever schedules its tasks sees to it that one runs at a time. */
    Scheduler duty(boolean mayBlock) {
        duties.incrementAndGet();
        return new Duty(mayBlock);
    }

    private void put(Task task) {
        tasks.add(task);
        try {
            if (!started) {
                start();
            }
        } finally {
            call(); // where the process had threads for one only, that one does both duties
        }
    }

    /** All at once: later, the process might have no thread left. */
    private synchronized void start() {
        for (CrewThread worker : threads) {
            if (worker.getState() == Thread.State.NEW) {
                worker.start();
            }
        }
        started = true;
    }

    /** Wakes a thread for what waits, unless one is at work that will soon come to it. */
    private void call() {
        CrewThread asleep = null;
        for (CrewThread worker : threads) {
            if (worker.sleeps) {
                asleep = asleep == null ? worker : asleep;
            } else if (!worker.isLate()) {
                watch();
                return;
            }
        }
        if (asleep != null) {
            LockSupport.unpark(asleep);
        }
    }

    /** The task of the thread that is at work may hang. */
    private void watch() {
        if (!isWatched.get() && isWatched.compareAndSet(false, true)) {
            try {
                timers.schedule(this::checkForHang, MOST_PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException ended) {
                isWatched.set(false); // the process ends
            }
        }
    }

    private void checkForHang() {
        isWatched.set(false);
        if (!tasks.isEmpty()) {
            call();
        }
    }

    private final class Duty implements Scheduler {
        private final boolean mayBlock;
        private final AtomicBoolean disposed = new AtomicBoolean();

        Duty(boolean mayBlock) {
            this.mayBlock = mayBlock;
        }

        @Override
        public Disposable schedule(Runnable work) {
            if (isDisposed()) {
                throw Exceptions.failWithRejected();
            }
            Task task = new Task(this, work);
            put(task);
            return task;
        }

        @Override
        public Worker createWorker() {
            return new TaskWorker(this);
        }

        /** Ends the duty. Its tasks that wait are forgotten, and one that runs is interrupted. The threads end with the last duty. */
        @Override
        public void dispose() {
            if (disposed.compareAndSet(false, true)) {
                boolean isLast = duties.decrementAndGet() == 0;
                for (CrewThread worker : threads) {
                    worker.end(this, isLast);
                }
            }
        }

        @Override
        public boolean isDisposed() {
            return disposed.get();
        }
    }

    /** One of the two threads. */
    public final class CrewThread extends Thread {
        private volatile boolean sleeps = true; // until it has begun
        private volatile long begunNanos;
        private volatile @Nullable Duty duty;

        CrewThread(String name) {
            super(name);
            setDaemon(true);
        }

        NodeCrew crew() {
            return NodeCrew.this;
        }

        boolean isLate() {
            return duty != null && System.nanoTime() - begunNanos > PATIENCE_NANOS;
        }

        @Override
        public void run() {
            sleeps = false;
            while (duties.get() > 0) {
                Task task = tasks.poll();
                if (task == null) {
                    sleep();
                } else {
                    if (!tasks.isEmpty()) {
                        watch(); // two tasks may have woken one thread
                    }
                    perform(task);
                }
            }
            tasks.clear();
        }

        private void perform(Task task) {
            begunNanos = System.nanoTime();
            duty = task.duty;
            try {
                task.run();
            } catch (Throwable failed) { // the tasks after it run all the same
                NodeThread.report(failed);
            }
            done();
        }

        private synchronized void done() {
            duty = null;
            Thread.interrupted(); // a task's interrupt is not for the next one
        }

        synchronized void end(Duty ended, boolean isLast) {
            if (isLast || duty == ended) {
                interrupt();
            }
        }

        private void sleep() {
            sleeps = true; // before the last look, so that a task which is added after it wakes this thread
            if (tasks.isEmpty() && duties.get() > 0) {
                LockSupport.park(NodeCrew.this);
            }
            sleeps = false;
            Thread.interrupted(); // an interrupt must not keep it awake
        }
    }

    private static final class Task implements Disposable {
        private final Duty duty;
        private final Runnable work;
        private volatile boolean cancelled;

        Task(Duty duty, Runnable work) {
            this.duty = duty;
            this.work = work;
        }

        void run() {
            if (!cancelled && !duty.isDisposed()) {
                work.run();
            }
        }

        @Override
        public void dispose() {
            cancelled = true;
        }

        @Override
        public boolean isDisposed() {
            return cancelled;
        }
    }
}
