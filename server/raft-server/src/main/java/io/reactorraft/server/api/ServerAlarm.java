package io.reactorraft.server.api;

import io.reactorraft.Peer;
import io.reactorraft.coordination.serving.SessionLists;
import io.reactorraft.coordination.serving.SessionLists.Usage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The alarms that the server raises beside those of its node. The status, the metrics and the log show them. Any thread. */
public enum ServerAlarm {
    /** Nine tenths of the sessions are open. At the limit, every job fails to get its lock. */
    SESSIONS_NEARLY_FULL,
    /** The same for the names that are held or waited for. */
    LOCKS_NEARLY_FULL,
    OLDER_MEMBERS_IGNORE_PREFIXES;

    /** The tag by which a member tells the others that it can read a file of tokens with prefixes. */
    public static final String KNOWS_PREFIXES = "knows-prefixes";

    /** The message of the alarm, or null if the alarm is not raised. */
    public @Nullable String message(Replica replica) {
        return switch (this) {
            case SESSIONS_NEARLY_FULL -> sessions(replica);
            case LOCKS_NEARLY_FULL -> locks(replica.sessions().lists());
            case OLDER_MEMBERS_IGNORE_PREFIXES -> replica.usesPrefixes().getAsBoolean() ? olderMembers(replica) : null;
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

    /** A member that has not answered has not told its tags either, so its release is unknown. */
    private static @Nullable String olderMembers(Replica replica) {
        List<String> older = replica.node().status().peers().stream()
                .filter(peer -> peer.standing() != null)
                .map(Peer::member)
                .filter(member -> !member.tags().containsKey(KNOWS_PREFIXES))
                .map(member -> member.id())
                .toList();
        return older.isEmpty()
                ? null
                : "the file of tokens has prefixes, but these members run release 0.6 or earlier: "
                        + String.join(", ", older)
                        + ". They refuse such a file and keep their former tokens, with the former rights. Upgrade them";
    }
}
