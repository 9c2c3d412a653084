package io.reactorraft.testkit.internal.cluster;

import io.reactorraft.DiskStateMachine;
import io.reactorraft.RaftNode;
import io.reactorraft.VirtualNode;
import io.reactorraft.spi.SnapshotStore;
import io.reactorraft.testkit.internal.memory.InMemoryDisk;
import io.reactorraft.testkit.internal.memory.InMemorySnapshotStore;
import io.reactorraft.testkit.internal.world.DataDirectory;
import io.reactorraft.testkit.internal.world.KillableStore;
import io.reactorraft.testkit.internal.world.SimulatedDisk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What lasts while the processes of a member come and go: log, snapshots, and the real files of a state machine on disk. One thread. */
final class Directory {
    private final SimulatedDisk log;
    private final InMemoryDisk snapshots;
    private final DataDirectory files;
    private final boolean isOlderCopy;
    private final List<Directory> copies = new ArrayList<>();
    private @Nullable KillableStore<?, ?> store;

    /** An empty directory. */
    Directory(SimulatedDisk log) {
        this(log, new InMemoryDisk(), new DataDirectory(), false);
    }

    private Directory(SimulatedDisk log, InMemoryDisk snapshots, DataDirectory files, boolean isOlderCopy) {
        this.log = log;
        this.snapshots = snapshots;
        this.files = files;
        this.isOlderCopy = isOlderCopy;
    }

    SimulatedDisk log() {
        return log;
    }

    DataDirectory files() {
        return files;
    }

    /** Whether it was put back, and lacks what the member held before. */
    boolean isOlderCopy() {
        return isOlderCopy;
    }

    /** A copy that is made now, for this process. */
    Directory copyFor(String process) {
        Directory copy = new Directory(log.copyFor(process), snapshots.copyOfSnapshots(), files.copy(), true);
        copies.add(copy);
        return copy;
    }

    /** For the next process. */
    SnapshotStore snapshotStore() {
        return new InMemorySnapshotStore(snapshots, Path.of("simulated"));
    }

    /** The node of the next process. */
    <C, R> RaftNode<C, R> createNode(VirtualNode.Place place, Replica<C, R> replica, VirtualNode.Clockwork clockwork) {
        if (!(replica.machine() instanceof DiskStateMachine<C, R> own)) {
            return VirtualNode.create(place, replica, clockwork);
        }
        KillableStore<C, R> killable = new KillableStore<>(new DiskReplica<>(replica, own));
        store = killable;
        return VirtualNode.createIn(files.path(), place, killable, Map.of(), clockwork, 0);
    }

    /** The process has died. */
    void closeStore() {
        if (store != null) {
            store.kill();
        }
    }

    /** The run is over: closes the store and deletes the real files, also those of all copies. */
    void delete() {
        copies.forEach(Directory::delete);
        try {
            closeStore();
        } finally {
            files.delete();
        }
    }
}
