package io.reactorraft.rsocket.internal.standings;

import io.reactorraft.proto.ProbeReply;
import io.reactorraft.proto.Standing;
import java.util.HashMap;
import java.util.Map;

/**
 * The latest standing of each local group, and the version at which it changed. A peer that names the version of its last answer gets only
 * what has changed since. Nothing is kept for a peer, so a lost answer does no harm. Thread-safe.
 */
public final class OwnStandings {
    private final Map<String, Noted> groups = new HashMap<>();

    /** Counts all changes. */
    private long version;

    /** The version at which a group last left. A list of changes cannot say that, so earlier versions get all standings. */
    private long leftVersion;

    /**
     * @param said by the group
     * @param named the same, with the group's id
     */
    private record Noted(Standing said, Standing named, long version) {}

    public synchronized void joined(String groupId, Standing said) {
        groups.put(groupId, new Noted(said, named(groupId, said), ++version));
    }

    public synchronized void left(String groupId) {
        groups.remove(groupId);
        leftVersion = ++version;
    }

    /** Takes what the group says now, and returns that with the group's id. */
    public synchronized Standing note(String groupId, Standing said) {
        Noted before = groups.get(groupId);
        if (before == null) {
            return named(groupId, said);
        }
        if (before.said.equals(said)) {
            return before.named;
        }
        Noted now = new Noted(said, named(groupId, said), ++version);
        groups.put(groupId, now);
        return now.named;
    }

    private static Standing named(String groupId, Standing said) {
        return said.toBuilder().setGroupId(groupId).build();
    }

    /** The standings for a peer that knows this version; 0: it knows none. */
    public synchronized ProbeReply.Builder since(long known) {
        boolean isPartial = known > 0 && known >= leftVersion && known <= version;
        ProbeReply.Builder reply = ProbeReply.newBuilder().setVersion(version).setIsPartial(isPartial);
        if (known != version) {
            for (Noted each : groups.values()) {
                if (!isPartial || each.version > known) {
                    reply.addStandings(each.named);
                }
            }
        }
        return reply;
    }
}
