package io.reactorraft.spring.boot.internal.shedlock;

import java.time.Instant;
import java.util.UUID;
import net.javacrumbs.shedlock.core.ClockProvider;

/**
 * An unlock that the group has yet to commit.
 *
 * @param id of the entry
 * @param atLeastUntil until when the lock stays, by {@code lockAtLeastFor}
 * @param atMostUntil when the lock ends without this unlock
 * @param inDoubt whether the take may not have been applied yet
 */
record ShedLockUnlock(String name, UUID id, Instant atLeastUntil, Instant atMostUntil, boolean inDoubt) {

    boolean isNeeded() {
        return atMostUntil.isAfter(ClockProvider.now());
    }
}
