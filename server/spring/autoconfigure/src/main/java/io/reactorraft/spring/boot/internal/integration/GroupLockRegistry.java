package io.reactorraft.spring.boot.internal.integration;

import io.reactorraft.coordination.Coordination;
import io.reactorraft.spring.boot.internal.host.FallbackBean;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Gives Spring Integration the locks of the group. They need no renewal, and last while their thread wants them and this process is in
 * touch with the group.
 *
 * <p>The interface is raw, so that the bean fits a {@code LockRegistry<Lock>} as well as a {@code LockRegistry<DistributedLock>}.
 */
@SuppressWarnings("rawtypes")
public final class GroupLockRegistry implements LockRegistry {
    /** Keeps these locks apart from those that the application takes itself. */
    private static final String PREFIX = "spring-integration:";

    private static final int MAX_KEY_LENGTH = 256;

    private final ObjectProvider<Coordination> coordination;

    /** The coordination is asked for whenever a lock is wanted. */
    public GroupLockRegistry(ObjectProvider<Coordination> coordination) {
        this.coordination = coordination;
    }

    /** Defines a registry of this name if the application has none. */
    public static FallbackBean asFallback(String name) {
        return new FallbackBean(
                name,
                GroupLockRegistry.class,
                LockRegistry.class,
                beans -> FallbackBean.namesOf(LockRegistry.class, beans).stream()
                        .noneMatch(own -> FallbackBean.isCandidate(own, beans)));
    }

    @Override
    public DistributedLock obtain(Object key) {
        return new GroupLock(coordination
                .getObject()
                .lock(PREFIX + shortened(key.toString()))
                .blocking());
    }

    /** Two long keys may share a lock. Then they wait for each other, and nothing else happens. */
    private static String shortened(String key) {
        return key.length() <= MAX_KEY_LENGTH
                ? key
                : UUID.nameUUIDFromBytes(key.getBytes(StandardCharsets.UTF_8)).toString();
    }

    /** Ignores the time to live. That frees the lock of a dead holder, which the session does here. A living holder keeps its lock. */
    @SuppressWarnings("LockNotBeforeTry") // the caller unlocks
    private record GroupLock(Lock held) implements DistributedLock {
        @Override
        public void lock(Duration timeToLive) {
            held.lock();
        }

        @Override
        public boolean tryLock(Duration wait, Duration timeToLive) throws InterruptedException {
            return held.tryLock(TimeUnit.NANOSECONDS.convert(wait), TimeUnit.NANOSECONDS);
        }

        @Override
        public void lock() {
            held.lock();
        }

        @Override
        public void lockInterruptibly() throws InterruptedException {
            held.lockInterruptibly();
        }

        @Override
        public boolean tryLock() {
            return held.tryLock();
        }

        @Override
        public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
            return held.tryLock(time, unit);
        }

        @Override
        public void unlock() {
            held.unlock();
        }

        @Override
        public Condition newCondition() {
            return held.newCondition();
        }
    }
}
