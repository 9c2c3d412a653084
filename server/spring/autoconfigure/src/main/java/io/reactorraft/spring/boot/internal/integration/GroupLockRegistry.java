package io.reactorraft.spring.boot.internal.integration;

import io.reactorraft.coordination.Coordination;
import io.reactorraft.spring.boot.internal.host.FallbackBean;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.concurrent.locks.Lock;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Gives Spring Integration the locks of the group. They need no renewal, and last while their thread wants them and this process is in
 * touch with the group. Compiled with Spring Integration 6, it also works with 7, whose interface has type parameters.
 */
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
    public Lock obtain(Object key) {
        return DistributedLocks.of(coordination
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
}
