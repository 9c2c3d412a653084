package io.reactorraft.spring.boot.internal.integration;

import io.reactorraft.coordination.Coordination;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Gives Spring Integration the locks of the group. They need no renewal, and last while their thread wants them and this process is in
 * touch with the group. Compiled with Spring Integration 6, it also works with 7, whose interface has type parameters.
 */
public final class GroupLockRegistry implements LockRegistry {
    /** Keeps these locks apart from those that the application takes itself. */
    private static final String PREFIX = "spring-integration:";

    private static final int LONGEST_KEY = 256;

    private final Supplier<Coordination> coordination;

    /** The coordination is asked for whenever a lock is wanted. */
    public GroupLockRegistry(Supplier<Coordination> coordination) {
        this.coordination = coordination;
    }

    @Override
    public Lock obtain(Object key) {
        return DistributedLocks.of(
                coordination.get().lock(PREFIX + shortened(key.toString())).blocking());
    }

    /** Two long keys may share a lock. Then they wait for each other, and nothing else happens. */
    private static String shortened(String key) {
        return key.length() <= LONGEST_KEY
                ? key
                : UUID.nameUUIDFromBytes(key.getBytes(StandardCharsets.UTF_8)).toString();
    }
}
