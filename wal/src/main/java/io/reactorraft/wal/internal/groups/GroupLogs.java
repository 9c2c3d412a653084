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
 * The groups of a log, by name and, once one of their records was written, by number.
 *
 * <p>Groups may be looked up by name and listed from any thread; numbers belong to the log's thread.
 */
public final class GroupLogs {

    /** How many groups one log takes: each segment repeats them all. */
    public static final int MAX_GROUPS = 1_024;

    /** How long a group's id may be, as UTF-8. */
    static final int MAX_ID_BYTES = 255;

    private final long cacheBytes;
    private final Map<String, GroupLog> byName = new ConcurrentHashMap<>();
    private final @Nullable GroupLog[] byNumber = new @Nullable GroupLog[MAX_GROUPS + 1];
    private final DeletedGroups deleted = new DeletedGroups();
    private volatile List<GroupLog> numbered = List.of();

    /** 1 while a group is about to rejoin. Guarded by this. */
    private int keptPlaces;

    public GroupLogs(long cacheBytes) {
        this.cacheBytes = cacheBytes;
    }

    /** The group, made where it is new. */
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

    /** Refuses a group that would be one too many. Otherwise no other group takes its place until {@link #rejoin}. */
    public synchronized void keepPlace(String groupId) {
        checkPlace(groupId);
        keptPlaces = 1;
    }

    /** A group without a number has rejoined, as this durable record says. Nobody sees the group without its data id. */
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

    /** The group; null where nothing is known of it. */
    public @Nullable GroupLog find(String groupId) {
        return byName.get(groupId);
    }

    /** The group of a number; null where the number is free. */
    public @Nullable GroupLog byNumber(int number) {
        return number >= 1 && number <= MAX_GROUPS ? byNumber[number] : null;
    }

    /** Those with a number, in its order. */
    public List<GroupLog> numbered() {
        return numbered;
    }

    /** Whether the records of several groups may lie between each other. */
    public boolean isShared() {
        return numbered.size() > 1;
    }

    public DeletedGroups deleted() {
        return deleted;
    }

    /** Gives the group the lowest free number. */
    public void number(GroupLog group) {
        number(group, freeNumber());
    }

    private void number(GroupLog group, int number) {
        group.number(number);
        byNumber[number] = group;
        list();
    }

    /** The number that the next group gets. */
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

    /** Frees the group's place and number. If the group has written anything, its id is remembered. */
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
     * A group as the disk introduces it; false where its number or its id is not free.
     *
     * @param mayLeaveGap whether lower numbers may be free, as groups were deleted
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
