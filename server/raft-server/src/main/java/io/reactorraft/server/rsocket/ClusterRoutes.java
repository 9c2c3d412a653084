package io.reactorraft.server.rsocket;

import io.reactorraft.Leadership;
import io.reactorraft.server.access.Reach;
import io.reactorraft.server.access.Role;
import io.reactorraft.server.api.Documents;
import io.reactorraft.server.api.Replica;
import io.reactorraft.server.api.RequestGate;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import tools.jackson.databind.node.ObjectNode;

/** The routes that tell of the members and their leader, for one connection. */
final class ClusterRoutes {

    /** The most streams of leadership on one connection. A gateway may open one for each of its users; a leak ends here. */
    static final int MAX_LEADERSHIP_STREAMS = 1_000;

    /** No signal reports that a member has announced its address, so a stream of the cluster polls at this interval. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

    private final StreamLimit streams = new StreamLimit(
            MAX_LEADERSHIP_STREAMS,
            "this connection has " + MAX_LEADERSHIP_STREAMS + " streams of leadership open: cancel some first");
    private final RequestGate gate;
    private final String version;
    private final Routes.Client client;

    ClusterRoutes(RequestGate gate, String version, Routes.Client client) {
        this.gate = gate;
        this.version = version;
        this.client = client;
    }

    List<Route> routes() {
        DataFormat data = client.data();
        return List.of(
                Route.stream("leadership", Reach.BY_PREFIX, data, this::leadership),
                Route.stream("cluster", Reach.BY_PREFIX, data, this::cluster),
                Route.single("status", Role.READ, Reach.BY_PREFIX, data, this::status));
    }

    private Flux<ObjectNode> leadership(Request request) {
        request.only(Set.of());
        return counted(gate.opened().flatMapMany(replica -> replica.node().leadership()))
                .map(Documents::leadership);
    }

    /** A member that starts refuses, so that the client asks another member. */
    private Flux<ObjectNode> cluster(Request request) {
        request.only(Set.of());
        Replica replica = gate.pass();
        Flux<Leadership> polls = replica.node()
                .leadership()
                .switchMap(now -> Flux.interval(POLL_INTERVAL)
                        .map(poll -> now)
                        .startWith(now)
                        .onBackpressureLatest())
                .takeUntilOther(replica.node().closed().onErrorComplete());
        return counted(polls.map(now -> Documents.cluster(replica, now))
                .distinctUntilChanged()
                .onBackpressureLatest());
    }

    private <T> Flux<T> counted(Flux<T> changes) {
        return client.connection().paced(streams.counted(changes));
    }

    private Mono<ObjectNode> status(Request request) {
        return Mono.fromSupplier(
                () -> Documents.status(gate.pass(), version, request.permit().seesEverything()));
    }
}
