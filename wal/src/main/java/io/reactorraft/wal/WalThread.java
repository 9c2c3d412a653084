package io.reactorraft.wal;

import io.reactorraft.spi.DiskFullException;
import io.reactorraft.spi.internal.Rounds;
import io.reactorraft.wal.internal.files.SystemErrors;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * The log's thread. It takes all waiting work, writes it, fsyncs once, and notifies the callers. Work that arrives during the fsync forms
 * the next batch (group commit). A Raft loop wakes this thread once for all appends of one {@linkplain Rounds round} of tasks, and the
 * notifications are combined in the same way.
 *
 * <p>A failed write or fsync is fatal, because the state of the disk is then unknown. All waiting and future work fails with the same
 * error, and the fsync is never retried.
 */
final class WalThread {
    private static final Logger log = LoggerFactory.getLogger(WalThread.class);

    /** The maximum number of tasks in one batch, so that a steady stream of new writes cannot delay the first ones indefinitely. */
    private static final int MAX_BATCH = 1_024;

    /** The log counts as idle after this long without work. */
    private static final long QUIET_NANOS = 10_000_000;

    /** The least time between two fsyncs of {@code wal.mark}. A log that is written now and then would otherwise pay for each write twice. */
    private static final long SETTLE_PAUSE_NANOS = 1_000_000_000;

    private final String name;
    private final int maxQueued;
    private final Callable<WalWriter> opening;
    private final ConcurrentLinkedQueue<Work> queue = new ConcurrentLinkedQueue<>(); // lock-free for the Raft loops
    private final Thread thread;
    private final Work close = new Work(new AtomicInteger(), nothing -> {});
    private final List<Work> batch = new ArrayList<>();
    private final Sinks.One<WalWriter> opened = Sinks.unsafe().one();
    private final Sinks.One<Void> finished = Sinks.unsafe().one();
    private final Runnable wakeUp = this::unpark;
    private final Rounds rounds = new Rounds(System::nanoTime, failed -> log.error("a wake-up failed", failed));
    private volatile @Nullable WalWriter writer;
    private boolean drained;
    private long maySettleNanos = System.nanoTime();

    /** The error with which new writes are rejected. It is set before {@link #ended}. */
    private volatile @Nullable Throwable end;

    private volatile boolean ended;

    /** True while the thread is parked or about to park. A thread that adds work must then wake it. */
    private volatile boolean parks;

    WalThread(String name, int maxQueued, Callable<WalWriter> opening) {
        this.name = name;
        this.maxQueued = maxQueued;
        this.opening = opening;
        this.thread = new Thread(this::run, name);
        thread.setDaemon(true);
    }

    /** Starts the thread, which opens the log and emits the result. */
    Mono<WalWriter> start() {
        thread.start();
        return opened.asMono();
    }

    @Nullable
    WalWriter writer() {
        return writer;
    }

    /** Queues a task for the log's thread. Tasks run in submission order. Any thread may call it. */
    Mono<Void> submit(Work work) {
        Throwable over = end;
        if (over != null) {
            return Mono.error(over);
        }
        if (work.take() > maxQueued) {
            work.end(new IllegalStateException(name + ": " + maxQueued
                    + " writes of this group wait already (maxQueuedWrites); this one was not taken"));
        } else {
            enqueue(work);
        }
        return work.done();
    }

    /** Stops the thread after all queued work. Fails only if the final fsync or close fails. Idempotent. */
    Mono<Void> close() {
        enqueue(close);
        return finished.asMono();
    }

    private void enqueue(Work work) {
        queue.add(work);
        if (parks) {
            Rounds.wake(wakeUp);
        }
        if (ended) {
            failQueued(); // the log's thread no longer reads the queue
        }
    }

    private void unpark() {
        LockSupport.unpark(thread);
    }

    private void run() {
        Throwable failure = null;
        try {
            WalWriter open = opening.call();
            writer = open;
            opened.tryEmitValue(open);
            while (!turn(open)) {
                // process batches until the log is closed
            }
            drained = true;
            open.close();
        } catch (Throwable broken) {
            failure = broken;
        }
        while (!end(failure)) {
            // Retry, because the JVM may report a failed page access twice, and at any point.
        }
    }

    /** Fails the remaining work and signals the end. Returns false if a delayed JVM error for a mapped page interrupted that. */
    private boolean end(@Nullable Throwable failure) {
        try {
            WalWriter used = writer;
            Throwable told = failure == null ? null : SystemErrors.ofFile(failure, used == null ? null : used.file());
            if (told != null && used != null && !drained) {
                used.abandon(told);
            }
            end = told == null ? new IllegalStateException(name + " is closed") : told;
            batch.forEach(work -> work.end(end)); // callers that already have a result are not signalled again
            batch.clear();
            ended = true;
            failQueued();
            tell(told);
            return true;
        } catch (InternalError late) {
            return false;
        }
    }

    private void tell(@Nullable Throwable failure) {
        if (failure != null && writer == null) {
            opened.tryEmitError(failure);
        } else if (failure != null) {
            log.error("{}: the log failed, nothing more is written", name, failure);
        }
        if (failure != null && drained) {
            finished.tryEmitError(failure);
        } else {
            finished.tryEmitEmpty();
        }
    }

    /** Processes one batch. Returns true if the log should now close. */
    private boolean turn(WalWriter writer) throws IOException {
        Work work = take(writer);
        for (int taken = 1; work != null && work != close; taken++) {
            write(writer, work);
            Work next = queue.peek();
            boolean joins = taken < MAX_BATCH && next != null && !(next.write() instanceof Work.Slow);
            work = joins ? queue.poll() : null;
        }
        finish(writer);
        boolean hasMoved = writer.moveHeldEntries();
        while (hasMoved && work != close && queue.isEmpty()) { // a write waits for one group's move at most
            hasMoved = writer.moveHeldEntries();
        }
        return work == close;
    }

    private void write(WalWriter writer, Work work) throws IOException {
        batch.add(work); // added first, so that its caller is notified of a failure
        try {
            work.write().check(writer);
        } catch (IllegalArgumentException | DiskFullException | Deletion.Rejoin.HasDataException refused) {
            batch.remove(work);
            work.end(refused);
            return;
        }
        work.write().to(writer);
    }

    /** Makes the batch durable and visible, and then notifies its callers in order. */
    private void finish(WalWriter writer) throws IOException {
        if (!batch.isEmpty()) { // if all writes were rejected, the disk may be too full even to touch a page
            writer.commit();
            keepPromises();
            batch.clear();
            writer.touchNext();
        }
        if (Thread.interrupted()) {
            log.warn("{} was interrupted by a subscriber, and goes on", name); // a set flag would close the log's files
        }
    }

    private void keepPromises() {
        Iterator<Work> untold = batch.iterator();
        for (int left = batch.size(); left > 0; ) {
            left -= rounds.run(left, () -> untold.next().end(null));
        }
    }

    /** Waits for the next task. Once the log is idle, it fsyncs {@code wal.mark}, the file that names the last durable record. */
    private Work take(WalWriter writer) throws IOException {
        parks = true; // set before polling, so that a thread that adds work later sees the flag
        Work next = queue.poll();
        long quietFrom = System.nanoTime() + QUIET_NANOS;
        while (next == null) {
            long now = System.nanoTime();
            long left = Math.max(quietFrom - now, maySettleNanos - now);
            if (writer.isSettled()) {
                LockSupport.park(this);
            } else if (left > 0) {
                LockSupport.parkNanos(this, left);
            } else {
                writer.settle();
                maySettleNanos = now + SETTLE_PAUSE_NANOS;
            }
            if (Thread.interrupted()) {
                // only foreign code interrupts this thread, and that must not stop the log
                log.warn("{} was interrupted, and goes on", name);
            }
            next = queue.poll();
        }
        parks = false;
        return next;
    }

    private void failQueued() {
        for (Work work = queue.poll(); work != null; work = queue.poll()) {
            work.end(end);
        }
    }
}
