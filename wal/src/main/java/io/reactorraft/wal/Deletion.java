package io.reactorraft.wal;

import io.reactorraft.wal.internal.groups.DeletedGroups;
import io.reactorraft.wal.internal.groups.GroupLog;
import io.reactorraft.wal.internal.groups.GroupLogs;
import java.io.IOException;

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
}
