package io.reactorraft.server.api;

import io.reactorraft.coordination.serving.SessionLists;
import io.reactorraft.coordination.serving.SessionLists.Usage;
import org.jspecify.annotations.Nullable;

/** A limit of the coordination at which every job fails to get its lock. Each is an alarm once nine tenths are used. Any thread. */
public enum Shortage {
    SESSIONS_NEARLY_FULL,
    LOCKS_NEARLY_FULL;

    /** How many the group takes. */
    public int limit(Replica replica) {
        SessionLists lists = replica.sessions().lists();
        return this == SESSIONS_NEARLY_FULL ? lists.maxSessions(replica.rulesVersion()) : lists.maxRequests();
    }

    /** The message of the alarm, by the latest count; null: there is room. */
    public @Nullable String message(Replica replica) {
        Usage usage = replica.sessions().lists().counted();
        int used = this == SESSIONS_NEARLY_FULL ? usage.sessions() : usage.requests();
        int limit = limit(replica);
        if (used <= limit - limit / 10) {
            return null;
        }
        return this == SESSIONS_NEARLY_FULL
                ? used + " of " + limit + " sessions are open, and " + usage.idleSessions()
                        + " of them neither hold a lock nor wait for one: see whose they are with raft-server sessions"
                : used + " of " + limit
                        + " locks and leaderships are held or waited for: see whose they are with raft-server locks";
    }
}
