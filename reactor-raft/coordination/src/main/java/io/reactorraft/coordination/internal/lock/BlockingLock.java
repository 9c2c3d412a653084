package io.reactorraft.coordination.internal.lock;

import io.reactorraft.coordination.internal.session.AcquireTimeout;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import reactor.core.scheduler.Schedulers;

/** A lock for threads that may wait. It waits in no {@code synchronized} block, which would hold up the carrier of a virtual thread. */
public final class BlockingLock implements Lock {
    private final String name;
    private final ThreadHolds threads;

    public BlockingLock(String name, ThreadHolds threads) {
        this.name = name;
        this.threads = threads;
    }

    @Override
    public void lock() {
        takeUninterrupted(AcquireTimeout.UNLIMITED);
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        requireMayWait();
        requireNotInterrupted();
        threads.take(name, AcquireTimeout.UNLIMITED, true);
    }

    @Override
    public boolean tryLock() {
        return takeUninterrupted(AcquireTimeout.NONE);
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        requireMayWait();
        requireNotInterrupted();
        return threads.take(name, new AcquireTimeout(Math.max(0, unit.toNanos(time))), true);
    }

    @Override
    public void unlock() {
        requireMayWait();
        CompletableFuture<Void> free = threads.giveBack(name);
        if (free != null) {
            free.join();
        }
    }

    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("a lock of the group has no conditions");
    }

    private boolean takeUninterrupted(AcquireTimeout patience) {
        requireMayWait();
        try {
            return threads.take(name, patience, false);
        } catch (InterruptedException impossible) {
            throw new AssertionError(impossible);
        }
    }

    private static void requireNotInterrupted() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }

    private static void requireMayWait() {
        if (Schedulers.isInNonBlockingThread()) {
            throw new IllegalStateException("this lock blocks, and the thread "
                    + Thread.currentThread().getName() + " must not: use hold(...)");
        }
    }
}
