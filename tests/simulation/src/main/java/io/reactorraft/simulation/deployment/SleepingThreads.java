package io.reactorraft.simulation.deployment;

import io.reactorraft.simulation.tables.SlowFunctions;
import io.reactorraft.testkit.internal.processes.SimulatedProcess;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.NonBlocking;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Threads of a simulated process whose tasks can sleep in virtual time. A sleeping task needs a stack of its own, so each task runs on a
 * real thread. The simulation's thread waits until the task ends or sleeps, so only one thread runs at a time, and a seed stays repeatable.
 */
final class SleepingThreads implements SlowFunctions.Sleeper, AutoCloseable {
    private final SimulatedProcess process;
    private final Semaphore simulation = new Semaphore(0);
    private final List<Carrier> all = new ArrayList<>();
    private final Deque<Carrier> idle = new ArrayDeque<>();
    private boolean isClosed;

    SleepingThreads(SimulatedProcess process) {
        this.process = process;
    }

    /** Gives each task a thread, as the product's scheduler for functions does. */
    Scheduler scheduler() {
        Scheduler starter = process.newThread();
        return Schedulers.fromExecutor(task -> starter.schedule(() -> carry(task)));
    }

    private void carry(Runnable task) {
        if (idle.isEmpty()) {
            Carrier added = new Carrier();
            all.add(added);
            idle.push(added);
            added.start();
        }
        Carrier carrier = idle.pop();
        carrier.task = task;
        carrier.proceed();
    }

    @Override
    public boolean sleep(Duration time) {
        if (!(Thread.currentThread() instanceof Carrier carrier)) {
            throw new AssertionError("a function runs outside the threads for functions");
        }
        if (!isClosed && !carrier.isInterrupted) {
            carrier.wakeAfter(time.toNanos());
            carrier.giveWay();
        }
        boolean hasSlept = !carrier.isInterrupted;
        carrier.isInterrupted = false;
        return hasSlept;
    }

    /** Lets the sleeping tasks end, also those of a process that was killed. Call it once the run is judged. */
    @Override
    public void close() {
        isClosed = true;
        all.forEach(Carrier::proceed);
    }

    private final class Carrier extends Thread implements NonBlocking {
        private final Semaphore turn = new Semaphore(0);
        private @Nullable Runnable task;
        private @Nullable Throwable failure;
        private boolean isInterrupted;
        private long turns;

        Carrier() {
            super("simulated-function");
            setDaemon(true);
        }

        @Override
        public void run() {
            turn.acquireUninterruptibly();
            while (task != null) {
                try {
                    task.run();
                } catch (RuntimeException | Error thrown) {
                    failure = thrown;
                }
                task = null;
                isInterrupted = false;
                if (!isClosed) {
                    idle.push(this);
                    giveWay();
                }
            }
            simulation.release();
        }

        /** A real interrupt would wake the thread at once, beside the simulation's thread. */
        @Override
        public void interrupt() {
            isInterrupted = true;
            wakeAfter(0);
        }

        void wakeAfter(long nanos) {
            long sleptIn = turns;
            process.after(nanos, () -> {
                if (turns == sleptIn && task != null) {
                    proceed();
                }
            });
        }

        /** On the simulation's thread, which also gets the task's exception. */
        void proceed() {
            turns++;
            turn.release();
            simulation.acquireUninterruptibly();
            if (failure != null && !isClosed) {
                throw new IllegalStateException("a thread for functions has died of " + failure, failure);
            }
        }

        void giveWay() {
            simulation.release();
            turn.acquireUninterruptibly();
        }
    }
}
