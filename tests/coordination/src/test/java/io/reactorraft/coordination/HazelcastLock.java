package io.reactorraft.coordination;

import com.hazelcast.cp.CPGroupId;
import com.hazelcast.cp.lock.FencedLock;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/** Our blocking lock as one of Hazelcast's. */
final class HazelcastLock implements FencedLock {
    private final String name;
    private final Coordination coordination;
    private final Lock lock;
    private final AtomicInteger holds = new AtomicInteger();
    private final ThreadLocal<Integer> mine = ThreadLocal.withInitial(() -> 0);

    HazelcastLock(String name, Coordination coordination) {
        this.name = name;
        this.coordination = coordination;
        this.lock = coordination.lock(name).blocking();
    }

    private boolean count(boolean taken) {
        if (taken) {
            holds.incrementAndGet();
            mine.set(mine.get() + 1);
        }
        return taken;
    }

    private long fence(boolean taken) {
        return taken ? coordination.lock(name).fence() : INVALID_FENCE;
    }

    @Override
    public void lock() {
        lock.lock();
        count(true);
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        lock.lockInterruptibly();
        count(true);
    }

    @Override
    public long lockAndGetFence() {
        lock();
        return getFence();
    }

    @Override
    public boolean tryLock() {
        return count(lock.tryLock());
    }

    @Override
    public long tryLockAndGetFence() {
        return fence(tryLock());
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) {
        try {
            return count(lock.tryLock(time, unit));
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public long tryLockAndGetFence(long time, TimeUnit unit) {
        return fence(tryLock(time, unit));
    }

    @Override
    public void unlock() {
        lock.unlock();
        holds.decrementAndGet();
        mine.set(mine.get() - 1);
    }

    @Override
    public long getFence() {
        if (!isLockedByCurrentThread()) {
            throw new IllegalMonitorStateException();
        }
        return coordination.lock(name).fence();
    }

    @Override
    public boolean isLocked() {
        return coordination.lock(name).holder().blockOptional(Form.PATIENCE).isPresent();
    }

    @Override
    public boolean isLockedByCurrentThread() {
        return mine.get() > 0;
    }

    @Override
    public int getLockCount() {
        return holds.get();
    }

    @Override
    public CPGroupId getGroupId() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Condition newCondition() {
        return lock.newCondition();
    }

    @Override
    public String getPartitionKey() {
        return name;
    }

    @Override
    public String getName() {
        return name;
    }

    @Override
    public String getServiceName() {
        return name;
    }

    @Override
    public void destroy() {}
}
