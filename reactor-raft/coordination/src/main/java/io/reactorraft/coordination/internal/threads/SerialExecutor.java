package io.reactorraft.coordination.internal.threads;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks one at a time and in their order, on the thread of whichever caller finds it idle. So state that only its tasks touch needs no
 * lock, and a lone task costs no change of threads. Tasks must be short, and their callers bound them. Thread-safe.
 */
public final class SerialExecutor implements Executor {

    private static final Logger LOG = LoggerFactory.getLogger(SerialExecutor.class);

    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger unfinished = new AtomicInteger();

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        if (unfinished.getAndIncrement() != 0) {
            return;
        }
        do {
            try {
                tasks.remove().run();
            } catch (Throwable bug) { // the tasks of other callers must still run
                LOG.error("A task has failed", bug);
            }
        } while (unfinished.decrementAndGet() != 0);
    }
}
