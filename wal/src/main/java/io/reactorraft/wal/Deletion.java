package io.reactorraft.wal;

import io.reactorraft.proto.GroupStart;
import io.reactorraft.wal.internal.groups.DeletedGroups;
import io.reactorraft.wal.internal.groups.GroupLog;
import io.reactorraft.wal.internal.groups.GroupLogs;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Takes a group out of the log. It begins a batch, as it may remove segments. */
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
            groups.delete(group); // it has promised nothing, so only its place is freed
        } else {
            writer.delete(group);
        }
    }

    /** A deletion is the way out of a full disk, so it may use the room that is kept for votes and marks. */
    private static void checkRoom(WalWriter writer, String groupId) {
        int bytes = DeletedGroups.record(groupId).getSerializedSize();
        writer.checkRoom(RecordLayout.sizeOf(bytes), bytes, true);
    }

    /** Lets a new group have the id of a deleted one. */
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

    /** Gives a group without data a data id of its own. It begins a batch, as it may begin a segment. On the log's thread. */
    static final class Rejoin implements Work.Slow {
        private final GroupLogs groups;
        private final String groupId;

        /** Null if the group has rejoined already. It keeps its data id then, which other members may know. */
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

        /** A refusal after which the log continues. */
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
