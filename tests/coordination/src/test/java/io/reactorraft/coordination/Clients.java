package io.reactorraft.coordination;

import io.reactorraft.client.RaftClient;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** The remote form: each instance is a client of the shared servers. */
record Clients(Coordination one, Coordination two, Coordination three, RaftClient third) implements Form {
    private static @Nullable Form shared;

    static synchronized Form shared() {
        if (shared == null) {
            shared = start();
        }
        return shared;
    }

    private static Clients start() {
        List<RaftClient> all = Stream.of("n1", "n2", "n3")
                .map(id -> Servers.shared().client().namespace("suites").id(id).build())
                .toList();
        Clients clients = new Clients(
                all.get(0).coordination(), all.get(1).coordination(), all.get(2).coordination(), all.get(2));
        clients.one.instances().filter(ids -> ids.size() == all.size()).blockFirst(PATIENCE);
        return clients;
    }

    @Override
    public Mono<Void> stopThree() {
        return third.close();
    }
}
