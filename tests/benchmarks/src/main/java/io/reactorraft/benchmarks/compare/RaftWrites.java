package io.reactorraft.benchmarks.compare;

import io.reactorraft.RaftNode;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.benchmarks.load.Contender;
import io.reactorraft.benchmarks.load.Place;
import java.util.concurrent.CompletionStage;

/** An embedded member whose state machine counts commands. */
public final class RaftWrites implements Contender.Writes, Contender.Reads {
    private final CountingMachine machine = new CountingMachine();
    private final RaftNode<byte[], Long> node;

    public RaftWrites(Place place) {
        node = at(place, RaftNode.builder(Place.id(place.index()), machine)).build();
        node.start().block();
    }

    static <C, R> RaftNodeBuilder<C, R> at(Place place, RaftNodeBuilder<C, R> builder) {
        return builder.dataDir(place.data()).members(members(place));
    }

    static String[] members(Place place) {
        return Place.forAll(member -> Place.id(member) + "=" + place.address(member, 0))
                .split(",", -1);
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
    public CompletionStage<?> read() {
        return node.read(machine::count).toFuture();
    }
}
