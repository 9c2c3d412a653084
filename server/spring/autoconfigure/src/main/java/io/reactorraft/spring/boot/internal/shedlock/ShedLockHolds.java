package io.reactorraft.spring.boot.internal.shedlock;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import net.javacrumbs.shedlock.core.ClockProvider;

/**
 * The locks of ShedLock that this process has, or may have. A hold is noted before its entry is proposed. So an entry with an id of this
 * process and without a hold belongs to nobody. Thread-safe.
 */
final class ShedLockHolds {
    /** The first half of each id. */
    private final long process = UUID.randomUUID().getMostSignificantBits();

    private final Map<UUID, Hold> holds = new HashMap<>();
    private long numbers;

    /** One call of {@code lock}, and its extensions. */
    final class Hold {
        private final String name;
        private final UUID id;
        private Instant until = Instant.MIN;
        private boolean closed;

        private Hold(String name, UUID id) {
            this.name = name;
            this.id = id;
        }

        String name() {
            return name;
        }

        UUID id() {
            return id;
        }

        /** Notes that an entry is about to be proposed. False: the caller has given up, and nothing may be proposed. */
        boolean propose(Instant end) {
            synchronized (ShedLockHolds.this) {
                if (!closed) {
                    until = end.isAfter(until) ? end : until;
                    holds.put(id, this);
                }
                return !closed;
            }
        }

        /** Forbids further proposals. Answers the latest end that was proposed; {@link Instant#MIN} if there was none. */
        Instant close() {
            synchronized (ShedLockHolds.this) {
                closed = true;
                return until;
            }
        }

        /** The lock was not taken, or its unlock is over. */
        void forget() {
            synchronized (ShedLockHolds.this) {
                closed = true;
                holds.remove(id);
            }
        }
    }

    synchronized Hold newHold(String name) {
        return new Hold(name, new UUID(process, ++numbers));
    }

    /** Whether this process wrote the entry, and has given the lock up since. */
    synchronized boolean isAbandoned(ShedLockEntry entry) {
        return entry.id().getMostSignificantBits() == process && !holds.containsKey(entry.id());
    }

    /** An application need not unlock: it may let a lock expire. */
    synchronized void forgetExpired() {
        Instant now = ClockProvider.now();
        holds.values().removeIf(hold -> !hold.until.isAfter(now));
    }

    /** The names of the locks that are held now. */
    synchronized List<String> atWork() {
        forgetExpired();
        return holds.values().stream()
                .filter(hold -> !hold.closed)
                .map(Hold::name)
                .toList();
    }

    /** Whether a hold is closed, and its unlock is not over. */
    synchronized boolean anyUnlocks() {
        return holds.values().stream().anyMatch(hold -> hold.closed);
    }
}
