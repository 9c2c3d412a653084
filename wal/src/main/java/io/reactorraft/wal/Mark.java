package io.reactorraft.wal;

import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.wal.internal.groups.GroupLog;
import java.io.IOException;

/** Records in the log that a snapshot is durable. From then on, the snapshot replaces the entries that it covers (Raft paper, §7). */
record Mark(GroupLog group, SnapshotMetadata snapshot) implements Work.Write {

    @Override
    public void check(WalWriter writer) {
        group.check(snapshot);
        writer.check(group, snapshot);
        writer.checkRoom(RecordLayout.sizeOf(snapshot.getSerializedSize()), snapshot.getSerializedSize(), true);
    }

    @Override
    public void to(WalWriter writer) throws IOException {
        writer.mark(group, snapshot);
    }
}
