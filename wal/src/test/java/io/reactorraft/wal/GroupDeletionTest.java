package io.reactorraft.wal;

import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.SnapshotStore;
import io.reactorraft.testkit.GroupDeletionContract;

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
