package io.reactorraft.internal.context;

import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import reactor.core.Disposable;
import reactor.core.scheduler.Scheduler;

/** A scheduler whose tasks are wrapped. */
final class WatchedScheduler implements Scheduler {
    private final Scheduler scheduler;
    private final UnaryOperator<Runnable> wrapper;

    WatchedScheduler(Scheduler scheduler, UnaryOperator<Runnable> wrapper) {
        this.scheduler = scheduler;
        this.wrapper = wrapper;
    }

    @Override
    public Disposable schedule(Runnable task) {
        return scheduler.schedule(wrapper.apply(task));
    }

    @Override
    public Disposable schedule(Runnable task, long delay, TimeUnit unit) {
        return scheduler.schedule(wrapper.apply(task), delay, unit);
    }

    @Override
    public Disposable schedulePeriodically(Runnable task, long initialDelay, long period, TimeUnit unit) {
        return scheduler.schedulePeriodically(wrapper.apply(task), initialDelay, period, unit);
    }

    @Override
    public long now(TimeUnit unit) {
        return scheduler.now(unit);
    }

    @Override
    public Worker createWorker() {
        return new WatchedWorker(scheduler.createWorker());
    }

    @Override
    public void dispose() {
        scheduler.dispose();
    }

    @Override
    public boolean isDisposed() {
        return scheduler.isDisposed();
    }

    private final class WatchedWorker implements Worker {
        private final Worker worker;

        WatchedWorker(Worker worker) {
            this.worker = worker;
        }

        @Override
        public Disposable schedule(Runnable task) {
            return worker.schedule(wrapper.apply(task));
        }

        @Override
        public Disposable schedule(Runnable task, long delay, TimeUnit unit) {
            return worker.schedule(wrapper.apply(task), delay, unit);
        }

        @Override
        public Disposable schedulePeriodically(Runnable task, long initialDelay, long period, TimeUnit unit) {
            return worker.schedulePeriodically(wrapper.apply(task), initialDelay, period, unit);
        }

        @Override
        public void dispose() {
            worker.dispose();
        }

        @Override
        public boolean isDisposed() {
            return worker.isDisposed();
        }
    }
}
