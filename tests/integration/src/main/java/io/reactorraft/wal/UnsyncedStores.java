package io.reactorraft.wal;

import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.SnapshotStore;
import io.reactorraft.wal.internal.files.Disk;

/** Stores that acknowledge what is not durable. No setting of the product leads here. */
public final class UnsyncedStores {
    private static final Disk UNSYNCED = new Disk() {
        @Override
        public void sync(Step flush) {}
    };

    private UnsyncedStores() {}

    /** A log whose syncs of segments do nothing. */
    public static LogStore log(WalConfig config) {
        return new ChronicleLogStore(config, UNSYNCED);
    }

    /** Snapshots that get their names before their content is durable. */
    public static SnapshotStore snapshots() {
        return new FileSnapshotStore(SnapshotConfig.defaults(), UNSYNCED);
    }
}
