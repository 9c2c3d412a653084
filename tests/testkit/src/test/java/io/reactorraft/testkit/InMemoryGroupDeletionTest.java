package io.reactorraft.testkit;

import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.SnapshotStore;
import io.reactorraft.testkit.internal.memory.InMemoryDisk;
import io.reactorraft.testkit.internal.memory.InMemoryLogStore;
import io.reactorraft.testkit.internal.memory.InMemorySnapshotStore;

class InMemoryGroupDeletionTest extends GroupDeletionContract {
    private final InMemoryDisk disk = new InMemoryDisk();

    @Override
    protected LogStore logStore() {
        return new InMemoryLogStore(disk);
    }

    @Override
    protected SnapshotStore snapshotStore() {
        return new InMemorySnapshotStore(disk);
    }
}
