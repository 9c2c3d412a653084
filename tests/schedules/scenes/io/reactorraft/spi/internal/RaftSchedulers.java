package io.reactorraft.spi.internal;

import java.util.concurrent.TimeUnit;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** Takes the place of the product's class, whose threads never end. Fray waits for every thread of a scene. */
public final class RaftSchedulers {

    private static final Scheduler NO_TIMERS = new Scheduler() {
        @Override
        public Disposable schedule(Runnable task) {
            throw new AssertionError("only timers");
        }

        @Override
        public Disposable schedule(Runnable task, long delay, TimeUnit unit) {
            return Disposables.single();
        }

        @Override
        public Worker createWorker() {
            throw new AssertionError("only timers");
        }
    };

    private RaftSchedulers() {}

    /** Timers that never fire: no scene may depend on them. */
    public static Scheduler timers() {
        return NO_TIMERS;
    }

    public static Scheduler blocking() {
        return Schedulers.fromExecutor(task -> new Thread(task).start());
    }

    /** As in the product, where the caller is no timer. */
    public static Scheduler offTimers() {
        return Schedulers.immediate();
    }
}
