package io.reactorraft.wal.internal.groups;

import io.reactorraft.proto.GroupStart;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToIntFunction;

/**
 * The ids of the groups that were deleted from a log. A member that has lost its votes and entries must not return with the same data id,
 * by which its peers identify its stored data. So a deleted group's id is blocked until the group rejoins with a new data id, or the id is
 * explicitly reused. Thread-safe.
 */
public final class DeletedGroups {

    /** The maximum number of deleted group ids that are remembered. It is limited because every segment header repeats them. */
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

    /** Returns the ids for a segment header, oldest first. The oldest ids are forgotten until the rest fit into {@code maxBytes}. */
    public synchronized List<GroupStart> records(int maxBytes, ToIntFunction<GroupStart> size) {
        List<GroupStart> records = ids.stream().map(DeletedGroups::record).toList();
        int forgotten = 0;
        for (int bytes = records.stream().mapToInt(size).sum(); bytes > maxBytes; forgotten++) {
            bytes -= size.applyAsInt(records.get(forgotten));
            ids.remove(records.get(forgotten).getGroupId());
        }
        return records.subList(forgotten, records.size());
    }

    /** Encodes a deleted id as a group without a number. */
    public static GroupStart record(String groupId) {
        return GroupStart.newBuilder().setGroupId(groupId).build();
    }

    /** Returns the error message for an attempt to use a deleted group's id. */
    public static String refusal(String groupId) {
        return "group " + groupId + " was deleted from this log, so this member has forgotten its votes and entries;"
                + " call RaftHost.rejoin to come back as a new member. For a new group, use another group id, or call"
                + " RaftHost.reuse or LogStore.reuse once every member has deleted the group";
    }
}
