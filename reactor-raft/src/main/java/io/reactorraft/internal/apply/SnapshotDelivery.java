package io.reactorraft.internal.apply;

import io.reactorraft.internal.threads.SerialQueue;
import io.reactorraft.internal.threads.TaskWorker;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.scheduler.Scheduler;

/**
 * Brings a snapshot to the state machine on the apply thread. A state machine may block that thread until it has read the snapshot. Then
 * another thread goes on in its place.
 */
public final class SnapshotDelivery implements Scheduler {
    /** The time between two checks of whether the state machine blocks the apply thread. */
    static final long POLL_MILLIS = 10;

    private final SerialQueue applyThread;
    private final Scheduler others;
    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
    private final Disposable.Swap polls = Disposables.swap();
    private boolean isPolling;
    private @Nullable Thread inside;
    private boolean isBlocked;
    private @Nullable Runnable leftWaiting; // at the last poll, while the apply thread waited, too

    public SnapshotDelivery(SerialQueue applyThread) {
        this(applyThread, RaftSchedulers.blocking());
    }

    SnapshotDelivery(SerialQueue applyThread, Scheduler others) {
        this.applyThread = applyThread;
        this.others = others;
    }

    /** Tasks that wait for one another come one at a time, so none overtakes another. */
    @Override
    public Disposable schedule(Runnable task) {
        waiting.add(task);
        if (isBlocked()) {
            others.schedule(this::runOutside);
        } else {
            applyThread.post(this::runInside);
        }
        return Disposables.disposed(); // its worker keeps a cancelled task from running
    }

    @Override
    public Worker createWorker() {
        return new TaskWorker(this);
    }

    private synchronized boolean isBlocked() {
        return isBlocked;
    }

    private void runInside() {
        enter(Thread.currentThread());
        try {
            runNext();
        } finally {
            enter(null);
        }
    }

    private synchronized void enter(@Nullable Thread now) {
        inside = now;
        isBlocked = false;
        leftWaiting = null;
        if (now != null && !isPolling) {
            polls.update(
                    others.schedulePeriodically(this::checkForHang, POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS));
            isPolling = true;
        }
    }

    /** A simulated node that crashes never disposes of its delivery, so the polls must end by themselves. */
    private synchronized void endPollsIfIdle() {
        if (inside == null) {
            isPolling = false;
            polls.update(null);
        }
    }

    /** What a task throws must end the node: the apply thread would wait for ever. */
    private void runOutside() {
        try {
            runNext();
        } catch (Throwable thrown) {
            applyThread.report(thrown);
        }
    }

    private void runNext() {
        Runnable task = waiting.poll();
        if (task != null) {
            task.run();
        }
    }

    private void checkForHang() {
        Runnable next = waiting.peek();
        if (next != null && blocks(next)) {
            runOutside();
        }
        endPollsIfIdle();
    }

    /** One poll is not enough to decide, because a state machine may also wait briefly for a lock or for its disk. */
    @SuppressWarnings("ReferenceEquality") // the same object is meant
    private synchronized boolean blocks(Runnable next) {
        Thread.State state = inside == null ? Thread.State.RUNNABLE : inside.getState();
        boolean waits = state == Thread.State.WAITING || state == Thread.State.TIMED_WAITING;
        isBlocked |= waits && leftWaiting == next;
        leftWaiting = waits ? next : null;
        return isBlocked;
    }

    @Override
    public void dispose() {
        polls.dispose();
    }
}
