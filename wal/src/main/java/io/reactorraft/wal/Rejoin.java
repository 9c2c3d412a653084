package io.reactorraft.wal;

import io.reactorraft.proto.GroupStart;
import io.reactorraft.wal.internal.groups.GroupLog;
import io.reactorraft.wal.internal.groups.GroupLogs;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Gives a group without data a data id of its own. It begins a batch, as it may begin a segment. On the log's thread. */
final class Rejoin implements Work.Slow {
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
            super("group " + groupId + " has data in this log, which its other members may count on: have this member"
                    + " replaced or removed, and delete the group before it rejoins");
        }
    }
}
