package io.reactorraft.internal.threads;

import io.reactorraft.spi.internal.Rounds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Exceptions;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * The threads that encode commands, apply them and tell subscribers, for one node or for all nodes of a host. Each node has these three
 * duties, and each thread does any duty.
 *
 * <p>Usually one thread does all duties in turn, because waking another one takes longer than that. But once it has been at one task for
 * {@value #TIMEOUT_NANOS} ns, another thread does what waits. So no duty holds up another one.
 *
 * <p>A crew keeps two threads. It starts further threads while tasks wait and its threads hang, up to one for each duty. Such a spare
 * thread ends after {@value #SPARE_IDLE_SECONDS} s without work.
 *
 * <p>A thread's round lasts until no task waits, or for {@link Rounds#MAX_NANOS}. Only then do the loops hear what the thread has applied
 * ({@link #afterRound}). If a task hangs, the check for hanging threads ends the round.
 *
 * <p>Reactor refuses to block in a task that must not, whichever thread runs it.
 */
public final class NodeCrew {
    /** How long a thread may be at one task before another thread does what waits. */
    static final long TIMEOUT_NANOS = 1_000_000;

    /** How long that may go unnoticed if the task hangs. */
    static final long MAX_TIMEOUT_MILLIS = 20;

    /** The pause between two checks while the crew grows. A new thread has had the time to become late by then. */
    private static final long RECHECK_MILLIS = 3;

    static final long SPARE_IDLE_SECONDS = 5;

    static {
        Schedulers.registerNonBlockingThreadPredicate(NodeCrew::mustNotBlock);
    }

    private final Queue<Task> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger duties = new AtomicInteger();
    private final AtomicBoolean isWatched = new AtomicBoolean();
    private final Scheduler timers;
    private final String name;
    private final int cores;
    private final long spareIdleNanos;
    private final List<CrewThread> threads = new CopyOnWriteArrayList<>();
    private final Runnable wakeUp = this::call;
    private int made; // guarded by this crew
    private volatile boolean started;

    /** The crew of one node. */
    NodeCrew(String name, Scheduler timers) {
        this(name, timers, 1, Duration.ofSeconds(SPARE_IDLE_SECONDS));
    }

    /** {@code cores}: so many threads work at a time if short tasks pile up. */
    NodeCrew(String name, Scheduler timers, int cores, Duration spareIdle) {
        this.name = name;
        this.timers = timers;
        this.cores = cores;
        this.spareIdleNanos = spareIdle.toNanos();
        threads.add(new CrewThread(name + "-1", false));
        threads.add(new CrewThread(name + "-2", false));
        made = 2;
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
        if (Thread.currentThread() instanceof CrewThread worker) {
            worker.held.releaseIfDue();
            if (!worker.crew().tasks.isEmpty()) {
                worker.crew().call();
            }
        }
    }

    /**
     * Runs the wake-up when the calling thread of a crew ends its round, and at once on any other thread. What the application's own code
     * wakes is never held, because that code may wait for the result.
     */
    public static void afterRound(Runnable wakeUp) {
        if (Thread.currentThread() instanceof CrewThread worker) {
            worker.held.add(wakeUp);
            worker.crew().watch(MAX_TIMEOUT_MILLIS);
        } else {
            wakeUp.run();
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
            Rounds.wake(wakeUp); // where the process had threads for one only, that one does both duties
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

    /** Wakes a thread for what waits, unless enough threads are at work that will soon come to it. */
    private void call() {
        CrewThread asleep = null;
        int late = 0;
        int quick = 0;
        for (CrewThread worker : threads) {
            if (worker.sleeps) {
                asleep = asleep == null ? worker : asleep;
            } else if (worker.isLate()) {
                late++;
            } else {
                quick++;
            }
        }
        boolean areEnough = quick > 0 && quick >= late && (quick >= cores || !hasWaited(TIMEOUT_NANOS));
        if (areEnough || asleep == null) {
            watch(MAX_TIMEOUT_MILLIS);
        } else {
            LockSupport.unpark(asleep);
        }
    }

    /** Whether the next task has waited for so long. */
    private boolean hasWaited(long nanos) {
        Task next = tasks.peek();
        return next != null && System.nanoTime() - next.putNanos > nanos;
    }

    /** The tasks of the threads that are at work may hang. */
    private void watch(long millis) {
        if (!isWatched.get() && isWatched.compareAndSet(false, true)) {
            try {
                timers.schedule(this::checkForHang, millis, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException ended) {
                isWatched.set(false); // the process ends
            }
        }
    }

    private void checkForHang() {
        isWatched.set(false);
        threads.forEach(worker -> worker.held.release());
        if (!tasks.isEmpty()) {
            try {
                reinforce();
            } finally { // the process may have no thread left
                call();
            }
        }
    }

    /**
     * Doubles the threads at work while most of them hang and tasks wait. If a hundred state machines begin to block at the same moment,
     * one more thread for each check would keep the other groups waiting for seconds.
     */
    private void reinforce() {
        List<CrewThread> asleep = new ArrayList<>();
        int late = 0;
        int quick = 0;
        for (CrewThread worker : threads) {
            if (worker.sleeps) {
                asleep.add(worker);
            } else if (worker.isLate()) {
                late++;
            } else {
                quick++;
            }
        }
        if (!hasWaited(TimeUnit.MILLISECONDS.toNanos(MAX_TIMEOUT_MILLIS) / 2)) {
            return;
        }
        int wanted = late > quick ? late : Math.min(1, cores - quick);
        asleep.stream().limit(Math.max(0, wanted)).forEach(LockSupport::unpark);
        if (wanted > 0 && (!asleep.isEmpty() || addThreads(wanted))) {
            watch(RECHECK_MILLIS);
        }
    }

    /**
     * A duty runs one task at a time, so more threads than duties would have nothing to do. A thread that still hangs in a task of a node
     * that has stopped does not count.
     */
    private synchronized boolean addThreads(int wanted) {
        long usable = threads.stream().filter(worker -> !worker.isLeftBehind()).count();
        long added = Math.min(wanted, duties.get() - usable);
        for (int i = 0; i < added; i++) {
            CrewThread worker = new CrewThread(name + "-" + ++made, true);
            threads.add(worker);
            try {
                worker.start();
            } catch (Throwable noThread) {
                threads.remove(worker);
                throw noThread;
            }
        }
        return added > 0;
    }

    final class Duty implements Scheduler {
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

    /** One of the crew's threads. */
    public final class CrewThread extends Thread {
        private final boolean isSpare;
        private final HeldWakeUps held = new HeldWakeUps(System::nanoTime);
        private volatile boolean sleeps = true; // until it has begun
        private volatile long begunNanos;
        private volatile @Nullable Duty duty;

        CrewThread(String name, boolean isSpare) {
            super(name);
            this.isSpare = isSpare;
            setDaemon(true);
        }

        NodeCrew crew() {
            return NodeCrew.this;
        }

        boolean isLeftBehind() {
            Duty now = duty;
            return now != null && now.isDisposed();
        }

        boolean isLate() {
            return duty != null && System.nanoTime() - begunNanos > TIMEOUT_NANOS;
        }

        @Override
        public void run() {
            begunNanos = System.nanoTime();
            sleeps = false;
            while (duties.get() > 0) {
                Task task = tasks.poll();
                if (task != null) {
                    if (!tasks.isEmpty()) {
                        watch(MAX_TIMEOUT_MILLIS); // two tasks may have woken one thread
                    }
                    perform(task);
                    held.releaseIfDue();
                    continue;
                }
                held.release();
                if (isSpare && System.nanoTime() - begunNanos > spareIdleNanos) {
                    leave();
                    return;
                }
                sleep();
            }
            held.release();
            tasks.clear();
        }

        private void leave() {
            threads.remove(this);
            if (!tasks.isEmpty()) { // a task that came just now may have counted on this thread
                call();
            }
        }

        private void perform(Task task) {
            begunNanos = System.nanoTime();
            duty = task.scheduler;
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
            sleeps = true; // before the last check, so that a task which is added after it wakes this thread
            if (tasks.isEmpty() && duties.get() > 0) {
                park();
            }
            sleeps = false;
            Thread.interrupted(); // an interrupt must not keep it awake
        }

        private void park() {
            if (isSpare) {
                LockSupport.parkNanos(NodeCrew.this, spareIdleNanos);
            } else {
                LockSupport.park(NodeCrew.this);
            }
        }
    }

    private static final class Task extends ScheduledTask<Duty> {
        private final long putNanos = System.nanoTime();

        Task(Duty duty, Runnable work) {
            super(duty, work);
        }
    }
}
