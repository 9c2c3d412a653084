package io.reactorraft.spring.boot.internal.locks;

import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import reactor.core.Disposable;
import reactor.core.Exceptions;

/** A blocking lock of a {@link WatchedCoordination}. */
class WatchedBlockingLock implements Lock {
    private final Lock lock;
    private final CoordinationCalls calls;

    WatchedBlockingLock(Lock lock, CoordinationCalls calls) {
        this.lock = lock;
        this.calls = calls;
    }

    /** One way to take the lock. {@code isEarly}: the node has yet to find its group. */
    private interface Attempt<E extends Exception> {
        boolean take(boolean isEarly) throws E;
    }

    @Override
    public void lock() {
        watch(isEarly -> {
            if (isEarly) {
                awaitGroup();
            }
            lock.lock();
            return true;
        });
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        watch(isEarly -> {
            if (isEarly) {
                awaitGroupInterruptibly();
            }
            lock.lockInterruptibly();
            return true;
        });
    }

    @Override
    public boolean tryLock() {
        return watch(isEarly -> lock.tryLock());
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        return watch(isEarly -> lock.tryLock(time, unit));
    }

    @Override
    public Condition newCondition() {
        return lock.newCondition();
    }

    @Override
    public void unlock() {
        boolean wasHeld = true;
        try {
            lock.unlock();
        } catch (IllegalMonitorStateException notHeld) {
            wasHeld = false;
            throw notHeld;
        } finally {
            if (wasHeld) {
                calls.holders().unlocked();
            }
        }
    }

    private <E extends Exception> boolean watch(Attempt<E> attempt) throws E {
        LockWaits.Wait wait = calls.waits().begin();
        try {
            boolean isTaken = calls.early().isNeeded() ? takeEarly(attempt) : attempt.take(false);
            if (isTaken) {
                calls.holders().locked();
                wait.end(true);
            }
            return isTaken;
        } finally {
            wait.end(false);
        }
    }

    private <E extends Exception> boolean takeEarly(Attempt<E> attempt) throws E {
        Disposable watch = calls.early().callerWaits();
        try {
            return attempt.take(true);
        } finally {
            watch.dispose();
        }
    }

    private void awaitGroup() {
        try {
            calls.early().group().join();
        } catch (CompletionException failed) {
            throw causeOf(failed);
        }
    }

    private void awaitGroupInterruptibly() throws InterruptedException {
        try {
            calls.early().group().get();
        } catch (ExecutionException failed) {
            throw causeOf(failed);
        }
    }

    private static RuntimeException causeOf(Exception failed) {
        return Exceptions.propagate(failed.getCause() == null ? failed : failed.getCause());
    }
}
