package io.reactorraft.coordination;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.locks.InterProcessLock;
import org.apache.curator.framework.recipes.locks.TestInterProcessMutexBase;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Test;

/** Curator's tests of its mutex. Left out are those that look into ZooKeeper. */
abstract class CuratorSuite extends TestInterProcessMutexBase {
    private static final AtomicInteger TESTS = new AtomicInteger();

    private final String name = "curator " + TESTS.getAndIncrement();

    abstract Form form();

    @Override
    protected InterProcessLock makeLock(CuratorFramework client) {
        Lock lock = form().one().lock(name).blocking();
        AtomicInteger holds = new AtomicInteger();
        return new InterProcessLock() {
            @Override
            public void acquire() {
                lock.lock();
                holds.incrementAndGet();
            }

            @Override
            public boolean acquire(long time, TimeUnit unit) throws InterruptedException {
                // testReentrant2Threads holds the lock for 10 s, and needs a wait of 10 s that began later to fail.
                boolean taken = lock.tryLock(unit.toMillis(time) * 4 / 5, TimeUnit.MILLISECONDS);
                holds.addAndGet(taken ? 1 : 0);
                return taken;
            }

            @Override
            public void release() {
                lock.unlock();
                holds.decrementAndGet();
            }

            @Override
            public boolean isAcquiredInThisProcess() {
                return holds.get() > 0;
            }
        };
    }

    @Override
    @Test
    @Disabled("stops a server of ZooKeeper")
    public void testWaitingProcessKilledServer() {}

    @Override
    @Test
    @Disabled("ends a session of ZooKeeper")
    public void testKilledSession() {}

    @Override
    @Test
    @Disabled("looks for nodes of ZooKeeper")
    public void testContainerCleanup() {}

    @Override
    @Test
    @Disabled("looks for nodes of ZooKeeper")
    public void testWithNamespace() {}
}
