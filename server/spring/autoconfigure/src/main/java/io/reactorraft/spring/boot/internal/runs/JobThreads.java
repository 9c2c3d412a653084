package io.reactorraft.spring.boot.internal.runs;

import io.reactorraft.coordination.internal.leadership.LeaderThreads;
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
 * Queues the runs of jobs for the threads of one scheduler or pool, and keeps jobs running if a thread hangs. A pool
 * has no thread to spare, so one run that hangs would block its job for ever, and perhaps others. If an operator frees such a run, a
 * stand-in thread serves the queue until the hanging thread returns.
 *
 * <p>A turn is the task of one run, which {@code ThreadTurn} adds. Turns wait in this class. The executor only gets
 * placeholders, each of which runs the oldest waiting turn. So a turn can be withdrawn, or be taken by a stand-in. The
 * class is thread-safe.
 */
public final class JobThreads {
    /** The largest number of hanging threads that have a stand-in at the same time. */
    static final int MAX_STAND_INS = 16;

    /**
     * The wait before the placeholders are counted again. A task decorator or a limit of the executor may drop a
     * placeholder, which would leave a turn waiting. The wait doubles until a recount has run.
     */
    static final Duration RECOUNT_AFTER = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(JobThreads.class);

    private final Executor executor;

    /** The turns that have no thread yet, oldest first. */
    private final Set<Runnable> waiting = new LinkedHashSet<>();

    /** The number of placeholders that are believed to be in the executor's queue. */
    private int queued;

    private int standIns;

    /** The timer of the next recount. */
    private Disposable recounting = Disposables.disposed();

    public JobThreads(Executor executor) {
        this.executor = executor;
    }

    /**
     * Runs the turn once a thread is free. The placeholder of a withdrawn turn serves the next turn, so the executor's
     * queue does not grow behind a thread that hangs.
     *
     * @throws RuntimeException if the executor refuses the task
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

    /** Submits placeholders until there is one for each waiting turn. */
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

    /**
     * Resets the count and refills the queue. This method runs as a task of the executor, so all earlier placeholders
     * have begun or were dropped.
     */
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

    /** Starts a stand-in for a thread that hangs. The stand-in takes turns until {@code isBack} completes. */
    public synchronized void replace(CompletableFuture<?> isBack) {
        if (standIns == MAX_STAND_INS) {
            LOG.warn(
                    "More than {} freed runs keep their threads, so jobs may lack a thread. Restart this instance",
                    MAX_STAND_INS);
            return;
        }
        standIns++;
        LeaderThreads.daemons("raft-job-stand-in")
                .newThread(() -> standIn(isBack))
                .start();
        var _ = isBack.thenRun(this::dismiss);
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
