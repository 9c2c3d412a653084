package io.reactorraft.wal;

import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.wal.internal.groups.GroupLog;
import java.io.IOException;

/** The mark of a snapshot whose bytes are durable: from here on it stands in for the entries it covers (§7). */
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
