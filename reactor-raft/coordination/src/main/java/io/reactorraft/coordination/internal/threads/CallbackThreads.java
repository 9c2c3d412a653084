package io.reactorraft.coordination.internal.threads;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import reactor.core.Disposable;
import reactor.core.scheduler.Scheduler;

/**
 * Runs the subscribers of a client. One thread runs all tasks while it keeps up. If a task has waited for {@link #TIMEOUT_MILLIS}, one more
 * thread begins. So a subscriber that blocks delays the others for a moment, and a burst of answers starts no crowd of threads. The client
 * bounds its requests and streams, and with them the tasks.
 *
 * <p>These are platform threads. A virtual thread that computes is never preempted, so one busy subscriber per core would hold up all
 * answers of the client, and even its timeouts.
 */
public final class CallbackThreads implements Executor {

    /** So many subscribers may block before the next one has to wait. */
    public static final int MAX_THREADS = 1_000;

    static final long TIMEOUT_MILLIS = 5;

    /** A subscriber that was slow stays slow, so further tasks do not wait for it again. */
    private static final Duration MEMORY = Duration.ofSeconds(1);

    private final Executor threads;
    private final Scheduler timer;
    private final Queue<Task> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger running = new AtomicInteger();
    private final AtomicBoolean isWatched = new AtomicBoolean();

    private volatile int wanted = 1; // threads that begin without a wait, until that time
    private volatile long wantedUntilNanos;
    private volatile long sweptSecond;

    private record Task(Runnable work, long cameNanos) {}

    public CallbackThreads(Executor threads, Scheduler timer) {
        this.threads = threads;
        this.timer = timer;
    }

    @Override
    public void execute(Runnable work) {
        tasks.add(new Task(work, timer.now(TimeUnit.NANOSECONDS)));
        serve();
    }

    private void serve() {
        if (tasks.isEmpty()) {
            return;
        }
        int most = timer.now(TimeUnit.NANOSECONDS) - wantedUntilNanos < 0 ? wanted : 1;
        if (running.getAndUpdate(now -> now < most ? now + 1 : now) < most) {
            threads.execute(this::drain);
        } else {
            watch();
        }
    }

    private void watch() {
        if (!tasks.isEmpty() && isWatched.compareAndSet(false, true)) {
            timer.schedule(this::poll, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void poll() {
        Task first = tasks.peek();
        boolean isLate = first != null
                && timer.now(TimeUnit.NANOSECONDS) - first.cameNanos >= TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
        isWatched.set(false);
        watch();
        if (isLate && running.get() < MAX_THREADS) {
            wanted = running.incrementAndGet();
            wantedUntilNanos = timer.now(TimeUnit.NANOSECONDS) + MEMORY.toNanos();
            threads.execute(this::drain);
        } else if (isLate) {
            dropCancelled();
        }
    }

    /** While all threads block, answers time out and make room for new requests. Reactor's tasks tell whether they were cancelled. */
    private void dropCancelled() {
        long second = timer.now(TimeUnit.SECONDS);
        if (sweptSecond != second) {
            sweptSecond = second;
            tasks.removeIf(task -> task.work instanceof Disposable work && work.isDisposed());
        }
    }

    int waiting() {
        return tasks.size();
    }

    private void drain() {
        try {
            for (Task task = tasks.poll(); task != null; task = tasks.poll()) {
                task.work.run();
                Thread.interrupted(); // one subscriber's interrupt must not hit the next
            }
        } finally {
            running.decrementAndGet();
            serve();
        }
    }
}
