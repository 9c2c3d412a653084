package io.reactorraft.rsocket.internal.standings;

import io.reactorraft.proto.ProbeReply;
import io.reactorraft.proto.Standing;
import java.util.HashMap;
import java.util.Map;

/**
 * The latest status of each local group, with the version at which it changed. A peer sends the last version that it received, and gets
 * only the changes since then. No state is kept for each peer, so a lost response is harmless. Thread-safe.
 */
public final class OwnStandings {
    private final Map<String, Noted> groups = new HashMap<>();

    private long version;

    /** The version at which a group was last removed. A delta cannot express a removal, so peers with an older version get a full list. */
    private long leftVersion;

    /** {@code said} is the status as the group reported it, and {@code named} is the same status with the group id set. */
    private record Noted(Standing said, Standing named, long version) {}

    public synchronized void joined(String groupId, Standing said) {
        groups.put(groupId, new Noted(said, named(groupId, said), ++version));
    }

    public synchronized void left(String groupId) {
        groups.remove(groupId);
        leftVersion = ++version;
    }

    /** Records the group's current status, and returns it with the group id set. */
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

    /** Builds the probe response for a peer that already has the given version. Version 0 gets all statuses. */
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
