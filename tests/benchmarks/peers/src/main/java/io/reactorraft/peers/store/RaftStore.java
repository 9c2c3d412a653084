package io.reactorraft.peers.store;

import io.reactorraft.RaftNode;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.benchmarks.load.Daemons;
import io.reactorraft.benchmarks.load.JoinMember;
import io.reactorraft.benchmarks.load.Place;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.rocksdb.RocksDBException;

/** A member of Reactor Raft with default settings, on a {@link RocksMachine}. It runs with {@code benchmarks.jar} first on the class path. */
public final class RaftStore implements JoinMember {
    private final RocksMachine machine = new RocksMachine();
    private final RaftNode<byte[], Long> node;

    public RaftStore(Place place) throws IOException {
        Rocks.loadLibrary(place);
        RaftNodeBuilder<byte[], Long> builder =
                RaftNode.builder(Place.id(place.index()), machine).dataDir(place.data());
        if (place.isMember()) {
            builder.members(Place.forAll(member -> Place.id(member) + "=" + place.address(member, 0))
                    .split(",", -1));
        } else {
            builder.address(place.address(place.index(), 0))
                    .join(Place.forAll(member -> place.address(member, 0)).split(",", -1));
        }
        node = builder.build();
        node.start().block();
        Daemons.start("end-of-node", () -> node.closed().block());
    }

    @Override
    public boolean leads() {
        return node.status().leadership().leading();
    }

    @Override
    public CompletionStage<?> write(byte[] command) {
        return node.propose(command).toFuture();
    }

    @Override
    public CompletionStage<byte[]> get(long key) {
        return node.read(() -> machine.get(key)).toFuture();
    }

    /** The new member asks by itself. */
    @Override
    public void admit(int member, int port) {
        node.membership()
                .peers()
                .flatMapIterable(peers -> peers)
                .filter(peer -> peer.member().id().equals(Place.id(member))
                        && !peer.member().learner())
                .blockFirst();
    }

    @Override
    public void remove(int member, int port) {
        node.membership().remove(Place.id(member)).block();
    }

    @Override
    public void stop() {
        node.stop().block();
    }

    @Override
    public void preload(long keys, int valueBytes) throws RocksDBException {
        node.ready().block();
        machine.preload(keys, valueBytes);
    }

    @Override
    public Future<Restore> firstRestore() {
        return machine.firstRestore();
    }

    @Override
    public Work work() {
        return Objects.requireNonNull(node.inspect(machine::work).block());
    }
}
