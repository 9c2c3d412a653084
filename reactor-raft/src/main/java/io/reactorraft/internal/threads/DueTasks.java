package io.reactorraft.internal.threads;

import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import reactor.util.concurrent.Queues;

/**
 * Lets the timers of many loops onto their thread a few at a time. The ticks of a host fall due together, and a message would otherwise
 * wait behind a thousand of them. If the thread is overloaded, ticks now come late, and elections and writes still get through.
 *
 * <p>The queue has one task for each timer that was set. Any thread.
 */
final class DueTasks implements Executor {

    /** After so many tasks, all else that waits for the thread has its turn. */
    static final int AT_A_TIME = 32;

    private final Queue<Runnable> due =
            Queues.<Runnable>unboundedMultiproducer().get();
    private final AtomicInteger waiting = new AtomicInteger();
    private final Executor thread;

    DueTasks(Executor thread) {
        this.thread = thread;
    }

    @Override
    public void execute(Runnable task) {
        due.add(task);
        if (waiting.getAndIncrement() == 0) {
            thread.execute(this::runSome);
        }
    }

    private void runSome() {
        int count = Math.min(waiting.get(), AT_A_TIME);
        for (int i = 0; i < count; i++) {
            try {
                Objects.requireNonNull(due.poll()).run();
            } catch (Throwable failed) { // the timers of the other loops run all the same
                NodeThread.report(failed);
            }
        }
        if (waiting.addAndGet(-count) > 0) {
            thread.execute(this::runSome);
        }
    }
}
