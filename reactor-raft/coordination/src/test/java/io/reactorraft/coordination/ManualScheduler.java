package io.reactorraft.coordination;

import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.scheduler.Scheduler;

/** The threads of a simulated process, which run only when the test lets them. On one thread. */
public final class ManualScheduler implements Scheduler {
    private final PriorityQueue<Task> tasks = new PriorityQueue<>();
    private long now;
    private long count;

    private record Task(long at, long number, Runnable run, Disposable handle) implements Comparable<Task> {
        @Override
        public int compareTo(Task other) {
            return at == other.at ? Long.compare(number, other.number) : Long.compare(at, other.at);
        }
    }

    /** Runs all that is due by then, in its order. Threads that stood still find that much time has passed at once. */
    public void runUntil(long nanos) {
        now = nanos;
        while (nextAt() <= nanos) {
            Task next = tasks.remove();
            if (!next.handle.isDisposed()) {
                next.run.run();
            }
        }
    }

    /** Sets the clock and runs nothing, so that tasks from other threads count from the right time. */
    public void setTime(long nanos) {
        now = nanos;
    }

    /** When something is to run next; {@link Long#MAX_VALUE}: never. */
    public long nextAt() {
        Task next = tasks.peek();
        return next == null ? Long.MAX_VALUE : next.at;
    }

    @Override
    public Disposable schedule(Runnable task) {
        return schedule(task, 0, TimeUnit.NANOSECONDS);
    }

    @Override
    public Disposable schedule(Runnable task, long delay, TimeUnit unit) {
        Disposable handle = Disposables.single();
        tasks.add(new Task(now + Math.max(0, unit.toNanos(delay)), count++, task, handle));
        return handle;
    }

    @Override
    public Disposable schedulePeriodically(Runnable task, long initialDelay, long period, TimeUnit unit) {
        Disposable.Swap handle = Disposables.swap();
        handle.update(schedule(() -> repeat(task, period, unit, handle), initialDelay, unit));
        return handle;
    }

    private void repeat(Runnable task, long period, TimeUnit unit, Disposable.Swap handle) {
        task.run();
        handle.replace(schedule(() -> repeat(task, period, unit, handle), period, unit));
    }

    @Override
    public long now(TimeUnit unit) {
        return unit.convert(now, TimeUnit.NANOSECONDS);
    }

    @Override
    public Worker createWorker() {
        return new Lane();
    }

    private final class Lane implements Worker {
        private final Disposable.Composite handles = Disposables.composite();

        @Override
        public Disposable schedule(Runnable task) {
            return schedule(task, 0, TimeUnit.NANOSECONDS);
        }

        @Override
        public Disposable schedule(Runnable task, long delay, TimeUnit unit) {
            Disposable.Swap handle = Disposables.swap();
            handle.update(ManualScheduler.this.schedule(
                    () -> {
                        handles.remove(handle);
                        task.run();
                    },
                    delay,
                    unit));
            handles.add(handle);
            return handle;
        }

        @Override
        public Disposable schedulePeriodically(Runnable task, long initialDelay, long period, TimeUnit unit) {
            Disposable handle = ManualScheduler.this.schedulePeriodically(task, initialDelay, period, unit);
            handles.add(handle);
            return handle;
        }

        @Override
        public void dispose() {
            handles.dispose();
        }

        @Override
        public boolean isDisposed() {
            return handles.isDisposed();
        }
    }
}
