package io.reactorraft.wal.internal.groups;

import io.reactorraft.proto.GroupStart;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The groups of a log, indexed by id. A group also gets a number when its first record is written.
 *
 * <p>Any thread may look up groups by id and list them. Only the log's thread uses the numbers.
 */
public final class GroupLogs {

    /** The number of groups is limited, because every segment header repeats the state of all groups. */
    public static final int MAX_GROUPS = 1_024;

    /** The maximum length of a group id in UTF-8. */
    static final int MAX_ID_BYTES = 255;

    private final long cacheBytes;
    private final Map<String, GroupLog> byName = new ConcurrentHashMap<>();
    private final @Nullable GroupLog[] byNumber = new @Nullable GroupLog[MAX_GROUPS + 1];
    private final DeletedGroups deleted = new DeletedGroups();
    private volatile List<GroupLog> numbered = List.of();

    /**
     * How many of the {@link #MAX_GROUPS} slots are reserved for a group that is about to rejoin, 0 or 1. Guarded by this object's lock.
     */
    private int keptPlaces;

    public GroupLogs(long cacheBytes) {
        this.cacheBytes = cacheBytes;
    }

    /** Returns the group, and creates it if necessary. */
    public GroupLog get(String groupId) {
        GroupLog known = byName.get(groupId);
        return known == null ? add(groupId) : known;
    }

    private synchronized GroupLog add(String groupId) {
        if (deleted.contains(groupId)) {
            throw new IllegalArgumentException(DeletedGroups.refusal(groupId));
        }
        checkPlace(groupId);
        return byName.computeIfAbsent(groupId, id -> new GroupLog(id, cacheBytes));
    }

    private void checkPlace(String groupId) {
        if (groupId.isEmpty() || groupId.getBytes(StandardCharsets.UTF_8).length > MAX_ID_BYTES) {
            throw new IllegalArgumentException("a group id has 1 to " + MAX_ID_BYTES + " bytes, got '" + groupId + "'");
        }
        if (byName.size() + keptPlaces >= MAX_GROUPS && !byName.containsKey(groupId)) {
            throw new IllegalArgumentException("group " + groupId + " would be one too many: a log takes " + MAX_GROUPS
                    + " groups; delete a group that is no longer used");
        }
    }

    /** Reserves one of the {@link #MAX_GROUPS} slots until {@link #rejoin}. Throws if the log already has the maximum number of groups. */
    public synchronized void keepPlace(String groupId) {
        checkPlace(groupId);
        keptPlaces = 1;
    }

    /** Registers a rejoined group once its record is durable. Other threads never see the group without the new id of its data. */
    public synchronized GroupLog rejoin(GroupStart start) {
        GroupLog group = new GroupLog(start.getGroupId(), cacheBytes);
        group.start(start);
        number(group, start.getNumber());
        GroupLog unwritten = byName.put(start.getGroupId(), group);
        if (unwritten != null) {
            unwritten.delete();
        }
        deleted.remove(start.getGroupId());
        keptPlaces = 0;
        return group;
    }

    public @Nullable GroupLog find(String groupId) {
        return byName.get(groupId);
    }

    public @Nullable GroupLog byNumber(int number) {
        return number >= 1 && number <= MAX_GROUPS ? byNumber[number] : null;
    }

    /** Returns the groups that have written records, ordered by number. */
    public List<GroupLog> numbered() {
        return numbered;
    }

    /** Whether the records of several groups may be interleaved. */
    public boolean isShared() {
        return numbered.size() > 1;
    }

    public DeletedGroups deleted() {
        return deleted;
    }

    public void number(GroupLog group) {
        number(group, freeNumber());
    }

    private void number(GroupLog group, int number) {
        group.number(number);
        byNumber[number] = group;
        list();
    }

    public int freeNumber() {
        int number = 1;
        while (byNumber(number) != null) {
            number++;
        }
        return number;
    }

    private void list() {
        numbered = Arrays.stream(byNumber).filter(Objects::nonNull).toList();
    }

    /** Removes the group, and frees its number. If the group has written anything, its id is added to {@link DeletedGroups}. */
    public synchronized void delete(GroupLog group) {
        if (group.number() > 0) {
            deleted.add(group.groupId());
            byNumber[group.number()] = null;
            list();
        }
        byName.remove(group.groupId());
        group.delete();
    }

    /**
     * Registers a group during recovery. Returns false if its number or id is not available.
     *
     * @param mayLeaveGap whether lower numbers may be unused, because groups were deleted
     */
    public boolean recover(GroupStart start, boolean mayLeaveGap) {
        int number = start.getNumber();
        boolean isFree = number == freeNumber() || (mayLeaveGap && number >= 1 && byNumber(number) == null);
        if (!isFree || number > MAX_GROUPS || byName.containsKey(start.getGroupId())) {
            return false;
        }
        deleted.remove(start.getGroupId());
        GroupLog group = get(start.getGroupId());
        number(group, number);
        group.start(start);
        return true;
    }
}
