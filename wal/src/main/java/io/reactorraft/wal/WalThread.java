package io.reactorraft.wal;

import io.reactorraft.spi.DiskFullException;
import io.reactorraft.spi.Rounds;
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
 * The log's own thread. It takes all waiting work, writes it, fsyncs once, and notifies the callers. Work that arrives
 * during the fsync forms the next batch (group commit). A loop's thread wakes it once for the appends of a whole {@linkplain Rounds round},
 * and it notifies the callers in rounds, too.
 *
 * <p>The first failure of a write or a sync is the last: what reached the disk is unknown from there on, so all that waits
 * and all that comes fails with the same error, and no sync is tried again.
 */
final class WalThread {
    private static final Logger log = LoggerFactory.getLogger(WalThread.class);

    /** What waits is taken in batches: those at the front of one need not wait for ever more that follow. */
    private static final int MAX_BATCH = 1_024;

    /** After so long without work the log has fallen quiet. */
    private static final long QUIET_NANOS = 10_000_000;

    private final String name;
    private final int maxQueued;
    private final Callable<WalWriter> opening;
    private final ConcurrentLinkedQueue<Work> queue = new ConcurrentLinkedQueue<>(); // no lock: loops add to it
    private final Thread thread;
    private final Work close = new Work(new AtomicInteger(), nothing -> {});
    private final List<Work> batch = new ArrayList<>();
    private final Sinks.One<WalWriter> opened = Sinks.unsafe().one();
    private final Sinks.One<Void> finished = Sinks.unsafe().one();
    private final Runnable wakeUp = this::unpark;
    private final Rounds rounds = new Rounds(System::nanoTime, failed -> log.error("a wake-up failed", failed));
    private volatile @Nullable WalWriter writer;
    private boolean drained;

    /** Why nothing is taken any more; set once, before {@link #ended}. */
    private volatile @Nullable Throwable end;

    private volatile boolean ended;

    /** The thread is about to park, or has: whoever adds work wakes it. */
    private volatile boolean parks;

    WalThread(String name, int maxQueued, Callable<WalWriter> opening) {
        this.name = name;
        this.maxQueued = maxQueued;
        this.opening = opening;
        this.thread = new Thread(this::run, name);
        thread.setDaemon(true);
    }

    /** Opens the log on the thread, and tells how that went. */
    Mono<WalWriter> start() {
        thread.start();
        return opened.asMono();
    }

    /** Null while the log is not open yet. */
    @Nullable
    WalWriter writer() {
        return writer;
    }

    /** Takes work, to be done after all that was taken before; from any thread. */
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

    /** Ends the thread once all that was taken is done. Fails only with an error that no write was told. Idempotent. */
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
            failQueued(); // no other thread reads the queue any more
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
                // until closed
            }
            drained = true;
            open.close();
        } catch (Throwable broken) {
            failure = broken;
        }
        while (!end(failure)) {
            // The JVM may tell of a lost page twice, and anywhere.
        }
    }

    /** The last words. False if the JVM interrupted them, as it tells late that it could not read or write a mapped page. */
    private boolean end(@Nullable Throwable failure) {
        try {
            WalWriter used = writer;
            Throwable told = failure == null ? null : SystemErrors.ofFile(failure, used == null ? null : used.file());
            if (told != null && used != null && !drained) {
                used.abandon(told);
            }
            end = told == null ? new IllegalStateException(name + " is closed") : told;
            batch.forEach(work -> work.end(end)); // without effect on those that were told already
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

    /** One batch; true where it was the last. */
    private boolean turn(WalWriter writer) throws IOException {
        Work work = take(writer);
        for (int taken = 1; work != null && work != close; taken++) {
            write(writer, work);
            Work next = queue.peek();
            boolean joins = taken < MAX_BATCH && next != null && !(next.write() instanceof Work.Slow);
            work = joins ? queue.poll() : null;
        }
        finish(writer);
        return work == close;
    }

    private void write(WalWriter writer, Work work) throws IOException {
        batch.add(work); // before, so that it is told of a failure
        try {
            work.write().check(writer);
        } catch (IllegalArgumentException | DiskFullException | Deletion.Rejoin.HasDataException refused) {
            batch.remove(work);
            work.end(refused);
            return;
        }
        work.write().to(writer);
    }

    /** Makes what was written durable and shows it, then keeps the promises, in order. */
    private void finish(WalWriter writer) throws IOException {
        if (!batch.isEmpty()) { // after refusals alone, the disk may have no room for a page that is touched
            writer.commit();
            keepPromises();
            batch.clear();
            writer.touchNext();
        }
        if (Thread.interrupted()) {
            log.warn("{} was interrupted by a subscriber, and goes on", name); // an interrupt would close its files
        }
    }

    private void keepPromises() {
        Iterator<Work> untold = batch.iterator();
        for (int left = batch.size(); left > 0; ) {
            left -= rounds.run(left, () -> untold.next().end(null));
        }
    }

    /** Waits for work. What may wait until the log falls quiet is done here. */
    private Work take(WalWriter writer) throws IOException {
        parks = true; // before the last poll, so that a thread which adds work later sees the flag
        Work next = queue.poll();
        long quietFrom = System.nanoTime() + QUIET_NANOS;
        while (next == null) {
            long left = quietFrom - System.nanoTime();
            if (writer.isSettled()) {
                LockSupport.park(this);
            } else if (left > 0) {
                LockSupport.parkNanos(this, left);
            } else {
                writer.settle();
            }
            if (Thread.interrupted()) {
                // nobody of ours interrupts this thread, and nobody else's may end the log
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
