package io.reactorraft.server.api;

import io.reactorraft.Peer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The alarms that the server raises beside those of its node. The status, the metrics and the log show them. Any thread. */
public enum ServerAlarm {
    SESSIONS_NEARLY_FULL,
    LOCKS_NEARLY_FULL,
    OLDER_MEMBERS_IGNORE_PREFIXES;

    /** The tag by which a member tells the others that it can read a file of tokens with prefixes. */
    public static final String KNOWS_PREFIXES = "knows-prefixes";

    /** The message of the alarm, or null if the alarm is not raised. */
    public @Nullable String message(Replica replica) {
        return switch (this) {
            case SESSIONS_NEARLY_FULL -> Shortage.SESSIONS_NEARLY_FULL.message(replica);
            case LOCKS_NEARLY_FULL -> Shortage.LOCKS_NEARLY_FULL.message(replica);
            case OLDER_MEMBERS_IGNORE_PREFIXES -> replica.usesPrefixes().getAsBoolean() ? olderMembers(replica) : null;
        };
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
