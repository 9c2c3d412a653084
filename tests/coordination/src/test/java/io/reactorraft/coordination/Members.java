package io.reactorraft.coordination;

import io.reactorraft.Member;
import io.reactorraft.RaftNode;
import io.reactorraft.testkit.internal.memory.InMemoryLogStore;
import io.reactorraft.testkit.internal.memory.InMemoryNetwork;
import io.reactorraft.testkit.internal.memory.InMemorySnapshotStore;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** The embedded form: each instance is a member of a group in memory. */
record Members(Coordination one, Coordination two, Coordination three, RaftNode<?, ?> third) implements Form {
    private static @Nullable Form shared;

    static synchronized Form shared() {
        if (shared == null) {
            shared = start();
        }
        return shared;
    }

    private static Members start() {
        InMemoryNetwork network = new InMemoryNetwork(Schedulers.parallel(), 1);
        List<Member> members = Stream.of("n1", "n2", "n3")
                .map(id -> Member.voter(id, network.freeAddress()))
                .toList();
        List<RaftNode<Void, Void>> nodes = members.stream()
                .map(member -> RaftNode.builder(member.id())
                        .members(members)
                        .dataDir(Path.of("target", "unused", member.id()))
                        .transport(network.transport())
                        .ownLogStore(new InMemoryLogStore())
                        .snapshotStore(new InMemorySnapshotStore())
                        .part("coordination", Coordination.state())
                        .build())
                .toList();
        List<Coordination> all = nodes.stream().map(Coordination::of).toList();
        Flux.fromIterable(nodes)
                .flatMap(node -> node.start().then(node.ready()))
                .blockLast(PATIENCE);
        return new Members(all.get(0), all.get(1), all.get(2), nodes.get(2));
    }

    @Override
    public Mono<Void> stopThree() {
        return third.stop();
    }
}
