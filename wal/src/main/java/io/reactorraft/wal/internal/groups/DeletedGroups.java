package io.reactorraft.wal.internal.groups;

import io.reactorraft.proto.GroupStart;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToIntFunction;

/**
 * The ids of the groups that were deleted from a log. A member that has forgotten its votes and entries must not come back under the same
 * data id, so no group may have such an id until it rejoins under another data id, or the id is reused.
 *
 * <p>Thread-safe.
 */
public final class DeletedGroups {

    /** So many ids are remembered: each segment repeats them all. */
    static final int MAX_DELETED = 10_000;

    private final Set<String> ids = new LinkedHashSet<>();

    public synchronized boolean contains(String groupId) {
        return ids.contains(groupId);
    }

    public synchronized void add(String groupId) {
        ids.add(groupId);
        if (ids.size() > MAX_DELETED) {
            ids.remove(ids.iterator().next());
        }
    }

    public synchronized void remove(String groupId) {
        ids.remove(groupId);
    }

    public synchronized void clear() {
        ids.clear();
    }

    /** The ids for the head of a segment, oldest first. The oldest are forgotten until the others fit into so many bytes. */
    public synchronized List<GroupStart> records(int maxBytes, ToIntFunction<GroupStart> size) {
        List<GroupStart> records = ids.stream().map(DeletedGroups::record).toList();
        int forgotten = 0;
        for (int bytes = records.stream().mapToInt(size).sum(); bytes > maxBytes; forgotten++) {
            bytes -= size.applyAsInt(records.get(forgotten));
            ids.remove(records.get(forgotten).getGroupId());
        }
        return records.subList(forgotten, records.size());
    }

    /** An id as it stands in a record: a group without a number. */
    public static GroupStart record(String groupId) {
        return GroupStart.newBuilder().setGroupId(groupId).build();
    }

    /** Why this id is refused, and what to do. */
    public static String refusal(String groupId) {
        return "group " + groupId + " was deleted from this log, so this member has forgotten its votes and entries;"
                + " call RaftHost.rejoin to come back as a new member. For a new group, use another group id, or call"
                + " RaftHost.reuse or LogStore.reuse once every member has deleted the group";
    }
}
