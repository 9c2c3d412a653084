package io.reactorraft.wal.internal.groups;

import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.SnapshotStore;
import io.reactorraft.testkit.GroupDeletionContract;
import io.reactorraft.wal.ChronicleLogStore;
import io.reactorraft.wal.FileSnapshotStore;
import io.reactorraft.wal.Logs;

class GroupDeletionTest extends GroupDeletionContract {

    @Override
    protected LogStore logStore() {
        return new ChronicleLogStore(Logs.SMALL);
    }

    @Override
    protected SnapshotStore snapshotStore() {
        return new FileSnapshotStore();
    }
}
