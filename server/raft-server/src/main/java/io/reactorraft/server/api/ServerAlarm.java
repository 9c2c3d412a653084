package io.reactorraft.server.api;

import io.reactorraft.Alarm;
import io.reactorraft.coordination.internal.serving.SessionLists;
import io.reactorraft.coordination.internal.serving.SessionLists.Usage;
import org.jspecify.annotations.Nullable;

/** The alarms that the server raises beside those of its node. The status, the metrics and the log show them. Any thread. */
public enum ServerAlarm {
    /** The node raises {@link Alarm.Kind#STATE_DIFFERS}. The server's alert rules know that alarm by this name. */
    DIVERGENCE,
    /** Nine tenths of the sessions are open. At the limit, every job fails to get its lock. */
    SESSIONS_NEARLY_FULL,
    /** The same for the names that are held or waited for. */
    LOCKS_NEARLY_FULL;

    /** The message of the alarm, or null if the alarm is not raised. */
    public @Nullable String message(Replica replica) {
        return switch (this) {
            case DIVERGENCE ->
                replica.node().status().alarms().stream()
                        .filter(alarm -> alarm.kind() == Alarm.Kind.STATE_DIFFERS)
                        .map(Alarm::message)
                        .findFirst()
                        .orElse(null);
            case SESSIONS_NEARLY_FULL -> sessions(replica);
            case LOCKS_NEARLY_FULL -> locks(replica.sessions().lists());
        };
    }

    private static @Nullable String sessions(Replica replica) {
        Usage usage = replica.sessions().lists().counted();
        int limit = replica.maxSessions();
        return isNearlyFull(usage.sessions(), limit)
                ? usage.sessions() + " of " + limit + " sessions are open, and " + usage.idleSessions()
                        + " of them neither hold a lock nor wait for one: see whose they are with raft-server sessions"
                : null;
    }

    private static @Nullable String locks(SessionLists lists) {
        int used = lists.counted().requests();
        return isNearlyFull(used, lists.maxRequests())
                ? used + " of " + lists.maxRequests()
                        + " locks and leaderships are held or waited for: see whose they are with raft-server locks"
                : null;
    }

    private static boolean isNearlyFull(int used, int limit) {
        return used > limit - limit / 10;
    }
}
