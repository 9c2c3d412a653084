package io.reactorraft.testkit.internal.memory;

import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.SnapshotStore;
import io.reactorraft.testkit.SnapshotStoreContract;

class InMemorySnapshotStoreTest extends SnapshotStoreContract {
    private final InMemoryDisk disk = new InMemoryDisk();

    @Override
    protected SnapshotStore store() {
        return new InMemorySnapshotStore(disk);
    }

    @Override
    protected void damage(SnapshotStore store, SnapshotMetadata snapshot) {
        ((InMemorySnapshotStore) store).damage(snapshot);
    }
}
