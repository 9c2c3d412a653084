package io.reactorraft.spring.boot.internal.runs;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;

/**
 * The threads of one scheduler or pool, as jobs wait for them. Spring Boot's scheduler has one thread. If an operator frees a run that
 * keeps such a thread, a stand-in serves the jobs until the thread is back. Thread-safe.
 */
public final class JobThreads {
    /** Threads that may hang at a time, and still have a stand-in. */
    static final int MAX_STAND_INS = 16;

    /** A decorator or a limit of the executor may drop a task. So the queue is counted anew after this wait, which then doubles. */
    static final Duration RECOUNT_AFTER = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(JobThreads.class);

    private final Executor executor;
    private final Set<Runnable> waiting = new LinkedHashSet<>();
    private int queued;
    private int standIns;
    private Disposable recounting = Disposables.disposed();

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
            if (recounting.isDisposed()) {
                recountAfter(RECOUNT_AFTER);
            }
        }
        try {
            fillQueue();
        } catch (RuntimeException refused) {
            withdraw(turn);
            throw refused;
        }
    }

    private void fillQueue() {
        while (takePlace()) {
            try {
                executor.execute(() -> dequeue().run());
            } catch (RuntimeException refused) {
                leavePlace();
                throw refused;
            }
        }
    }

    private synchronized boolean takePlace() {
        boolean isNeeded = queued < waiting.size();
        queued += isNeeded ? 1 : 0;
        return isNeeded;
    }

    private synchronized void leavePlace() {
        queued = Math.max(0, queued - 1);
    }

    private synchronized void recountAfter(Duration wait) {
        recounting.dispose();
        if (!waiting.isEmpty()) {
            recounting = Mono.delay(wait)
                    .subscribe(
                            over -> {
                                executor.execute(this::recount);
                                recountAfter(wait.multipliedBy(2));
                            },
                            refused -> LOG.debug("The executor of jobs takes no task", refused));
        }
    }

    /** All tasks from before this one have begun, or were dropped. */
    private void recount() {
        synchronized (this) {
            queued = 0;
            recountAfter(RECOUNT_AFTER);
        }
        fillQueue();
    }

    public synchronized void withdraw(Runnable turn) {
        waiting.remove(turn);
    }

    private synchronized Runnable dequeue() {
        leavePlace();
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
