package io.reactorraft.benchmarks.compare;

import io.reactorraft.RaftNode;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.benchmarks.load.Contender;
import io.reactorraft.benchmarks.load.Place;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.wal.ChronicleLogStore;
import io.reactorraft.wal.WalConfig;

/** An embedded member with the coordination. */
public class RaftLocks implements Contender.Locks {
    private final RaftNode<Void, Void> node;
    private final Coordination coordination;

    public RaftLocks(Place place) {
        this(builder(place));
    }

    private RaftLocks(RaftNodeBuilder<Void, Void> builder) {
        node = builder.build();
        coordination = Coordination.of(node);
        node.start().block();
    }

    private static RaftNodeBuilder<Void, Void> builder(Place place) {
        return RaftWrites.at(place, RaftNode.builder(Place.id(place.index())))
                .part("coordination", Coordination.state());
    }

    @Override
    public boolean leads() {
        return node.status().leadership().leading();
    }

    @Override
    public Mutex mutex(String name) {
        return Mutex.of(coordination.lock(name).blocking());
    }

    /** Without fsync, as members with discovery run. */
    public static final class Unsynced extends RaftLocks {
        public Unsynced(Place place) {
            super(builder(place)
                    .ownLogStore(new ChronicleLogStore(WalConfig.defaults().withSyncEntries(false))));
        }
    }
}
