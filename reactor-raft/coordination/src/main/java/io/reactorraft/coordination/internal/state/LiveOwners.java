package io.reactorraft.coordination.internal.state;

import io.reactorraft.coordination.internal.store.Owners;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Answers the questions of transactions from the sessions and names of the state. */
record LiveOwners(Map<Long, OwnerSession> sessions, LockTable locks, LockTable leaderships) implements Owners {
    @Override
    public boolean lives(long session) {
        OwnerSession found = sessions.get(session);
        return found != null && !found.isRevoked();
    }

    /** A lock and a leadership may have the same name, but never the same fencing token. */
    @Override
    public boolean holds(String name, long fence) {
        return isHeld(locks.get(name), fence) || isHeld(leaderships.get(name), fence);
    }

    /** A freed lock stays with its session until the session ends, so the fencing token alone proves nothing. */
    private boolean isHeld(LockTable.@Nullable Holding held, long fence) {
        return held != null && held.fence() == fence && lives(held.owner().session());
    }
}
