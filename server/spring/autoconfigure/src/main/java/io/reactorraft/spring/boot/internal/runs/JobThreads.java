package io.reactorraft.spring.boot.internal.runs;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads of one scheduler or pool, as jobs wait for them. Spring Boot's scheduler has one thread. If an operator frees a run that
 * keeps such a thread, a stand-in serves the jobs until the thread is back. Thread-safe.
 */
public final class JobThreads {
    /** Threads that may hang at a time, and still have a stand-in. */
    static final int MAX_STAND_INS = 16;

    private static final Logger LOG = LoggerFactory.getLogger(JobThreads.class);

    private final Executor executor;
    private final Set<Runnable> waiting = new LinkedHashSet<>();
    private int queued;
    private int standIns;

    public JobThreads(Executor executor) {
        this.executor = executor;
    }

    /**
     * Runs the turn once a thread is free. A turn that was withdrawn leaves its place in the executor's queue to the next, so that queue
     * does not grow behind a thread that hangs.
     *
     * @throws RuntimeException if the executor refuses
     */
    public void add(Runnable turn) {
        synchronized (this) {
            waiting.add(turn);
            notifyAll();
            if (queued >= waiting.size()) {
                return;
            }
            queued++;
        }
        try {
            executor.execute(() -> dequeue().run());
        } catch (RuntimeException refused) {
            synchronized (this) {
                queued--;
                waiting.remove(turn);
            }
            throw refused;
        }
    }

    public synchronized void withdraw(Runnable turn) {
        waiting.remove(turn);
    }

    private synchronized Runnable dequeue() {
        queued--;
        return next();
    }

    private Runnable next() {
        Runnable first = waiting.isEmpty() ? () -> {} : waiting.iterator().next();
        waiting.remove(first);
        return first;
    }

    /** A thread is lost to the jobs until {@code isBack} completes. */
    public synchronized void replace(CompletableFuture<?> isBack) {
        if (standIns == MAX_STAND_INS) {
            LOG.warn(
                    "More than {} freed runs keep their threads, so jobs may lack a thread. Restart this instance",
                    MAX_STAND_INS);
            return;
        }
        standIns++;
        Thread thread = new Thread(() -> standIn(isBack), "raft-job-stand-in");
        thread.setDaemon(true);
        thread.start();
        var unused = isBack.thenRun(this::dismiss);
    }

    private synchronized void dismiss() {
        standIns--;
        notifyAll();
    }

    private void standIn(CompletableFuture<?> isBack) {
        while (!isBack.isDone()) {
            try {
                awaitNext(isBack).run();
            } catch (InterruptedException leftByAJob) {
                LOG.debug("A job has left its thread interrupted", leftByAJob);
            } catch (RuntimeException | Error failure) {
                LOG.error("A job has failed", failure);
            }
        }
    }

    private synchronized Runnable awaitNext(CompletableFuture<?> isBack) throws InterruptedException {
        while (waiting.isEmpty() && !isBack.isDone()) {
            wait();
        }
        return next();
    }
}
