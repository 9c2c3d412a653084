package io.reactorraft.wal;

import io.reactorraft.proto.GroupStart;
import io.reactorraft.wal.internal.groups.DeletedGroups;
import io.reactorraft.wal.internal.groups.GroupLog;
import io.reactorraft.wal.internal.groups.GroupLogs;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Deletes a group from the log. It starts a new batch, because it may have to delete segments. */
record Deletion(GroupLogs groups, String groupId) implements Work.Slow {

    @Override
    public void check(WalWriter writer) {
        GroupLog group = groups.find(groupId);
        if (group != null && group.number() > 0) {
            checkRoom(writer, groupId);
        }
    }

    @Override
    public void to(WalWriter writer) throws IOException {
        GroupLog group = groups.find(groupId);
        if (group == null) {
            return;
        }
        if (group.number() == 0) {
            groups.delete(group); // the group has written nothing, so no record is needed
        } else {
            writer.delete(group);
        }
    }

    /** Throws if the record does not fit. It may use the space reserved for a full disk, because deleting a group can free space. */
    private static void checkRoom(WalWriter writer, String groupId) {
        int bytes = DeletedGroups.record(groupId).getSerializedSize();
        writer.checkRoom(RecordLayout.sizeOf(bytes), bytes, true);
    }

    /** Allows a new group to use the id of a deleted group. */
    record Reuse(GroupLogs groups, String groupId) implements Work.Write {

        @Override
        public void check(WalWriter writer) {
            if (groups.deleted().contains(groupId)) {
                checkRoom(writer, groupId);
            }
        }

        @Override
        public void to(WalWriter writer) throws IOException {
            if (groups.deleted().contains(groupId)) {
                writer.reuse(groupId);
            }
        }
    }

    /**
     * Assigns a new data id (the identity of a member's stored data) to an empty group, so that it rejoins as a new member. It starts a new
     * batch, as it may start a segment.
     */
    static final class Rejoin implements Work.Slow {
        private final GroupLogs groups;
        private final String groupId;

        /** The record that gives the group's data a new id. Null if the group has already rejoined, as peers may know its current id. */
        private @Nullable GroupStart start;

        Rejoin(GroupLogs groups, String groupId) {
            this.groups = groups;
            this.groupId = groupId;
        }

        @Override
        public void check(WalWriter writer) {
            GroupLog group = groups.find(groupId);
            if (group == null || group.number() == 0) {
                GroupStart empty = GroupStart.newBuilder()
                        .setGroupId(groupId)
                        .setDataId(LogOpening.newDataId())
                        .build();
                writer.checkRejoin(empty);
                groups.keepPlace(groupId);
                start = empty;
            } else if (group.dataId().isEmpty() || !group.isEmpty()) {
                throw new HasDataException(groupId);
            }
        }

        @Override
        public void to(WalWriter writer) throws IOException {
            if (start != null) {
                writer.rejoin(start);
            }
        }

        /** Signals that a group cannot rejoin because it still has data in the log. Only this write fails, and the log remains usable. */
        static final class HasDataException extends IllegalStateException {
            private static final long serialVersionUID = 1;

            HasDataException(String groupId) {
                super("group " + groupId
                        + " has data in this log, which its other members may count on: have this member"
                        + " replaced or removed, and delete the group before it rejoins");
            }
        }
    }
}
