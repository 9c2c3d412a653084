package io.reactorraft.server.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.reactorraft.Alarm;
import io.reactorraft.Leadership;
import io.reactorraft.RaftStatus;
import io.reactorraft.server.access.Caller;
import io.reactorraft.server.access.Rights;
import io.reactorraft.server.api.Documents;
import io.reactorraft.server.api.Json;
import io.reactorraft.server.api.Operations;
import io.reactorraft.server.api.Problem;
import io.reactorraft.server.api.ProblemType;
import io.reactorraft.server.api.Replica;
import io.reactorraft.server.api.RequestGate;
import io.reactorraft.server.http.Route.Trait;
import io.reactorraft.server.text.EnumNames;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The routes that concern one node: its status, its view of the leadership, the rights that it gives a caller, and the request for a snapshot. */
final class NodeRoutes {

    private NodeRoutes() {}

    static List<Route> all(RequestGate gate, String version, EventStream.Settings streams) {
        return List.of(
                new Route(
                        "/v1/leadership",
                        Map.of("GET", exchange -> leadership(gate, streams, exchange)),
                        Trait.BY_PREFIX),
                new Route("/v1/access", Map.of("GET", NodeRoutes::access), Trait.BY_PREFIX),
                new Route("/v1/status", Map.of("GET", exchange -> status(gate, version, exchange)), Trait.BY_PREFIX),
                new Route("/v1/snapshot", Map.of("POST", exchange -> {
                    Replica replica = exchange.pass(gate);
                    JsonBody.refuseOtherPages(exchange);
                    return Operations.snapshot(replica, exchange.remaining())
                            .map(snapshot -> Answer.json(Documents.snapshot(snapshot)));
                })));
    }

    private static Mono<Answer> status(RequestGate gate, String version, Exchange exchange) {
        Replica replica = exchange.pass(gate);
        ObjectNode body = Documents.status(replica, version, exchange.permit().seesEverything());
        return Mono.just(Answer.json(isLoading(gate, replica) ? body.put("loading", true) : body));
    }

    /** A member that has started applies its log again. Until then, it may not even know that it belongs to a cluster. */
    private static boolean isLoading(RequestGate gate, Replica replica) {
        RaftStatus status = replica.node().status();
        return !gate.hasCaughtUp()
                && status.appliedIndex() < status.commitIndex()
                && !replica.raises(Alarm.Kind.APPLIER_HALTED)
                && !replica.raises(Alarm.Kind.OUTCOME_DIFFERS);
    }

    private static Mono<Answer> access(Exchange exchange) {
        exchange.refuseParameters();
        Caller caller = exchange.permit().caller();
        // The name of an unnamed token passes to another token when lines move. The id is text, as JavaScript would
        // round the number.
        ObjectNode body = Json.object()
                .put("id", HexFormat.of().toHexDigits(caller.id()))
                .put("name", caller.name())
                .put("role", EnumNames.of(caller.role()));
        ArrayNode prefixes = body.putArray("prefixes");
        for (Rights.Grant grant : caller.rights().grants()) {
            ObjectNode item =
                    prefixes.addObject().put("prefix", grant.prefix()).put("role", EnumNames.of(grant.role()));
            if (grant.coversFolderName()) {
                item.put("name", grant.exactName());
            }
        }
        return Mono.just(Answer.json(body));
    }

    /** As it changes, or once where JSON is asked for. */
    private static Mono<? extends Reply> leadership(RequestGate gate, EventStream.Settings streams, Exchange exchange) {
        exchange.refuseParameters();
        if (wantsJson(new Accept(exchange.header(HttpHeaderNames.ACCEPT)))) {
            return gate.pass()
                    .node()
                    .leadership()
                    .next()
                    .map(leadership -> Answer.json(Documents.leadership(leadership)))
                    .switchIfEmpty(Mono.error(() -> Problem.notReady("the node has ended")))
                    .timeout(
                            exchange.remaining(),
                            Mono.error(() -> Problem.of(ProblemType.TIMEOUT, "the node did not answer in time")));
        }
        // 200 at once, recovered or not: a browser gives up on a stream that answers anything else
        Flux<Leadership> events =
                gate.opened().flatMapMany(replica -> replica.node().leadership());
        return Mono.just(new EventStream<>(
                events, leadership -> EventStream.event(Json.bytes(Documents.leadership(leadership))), streams));
    }

    /** A stream never ends, so it is only for a client that takes one and does not name JSON as what it prefers. */
    private static boolean wantsJson(Accept accept) {
        Accept.MediaRange stream = accept.wish("text", "event-stream");
        return !accept.isEmpty()
                && (stream.quality() == 0 || accept.wish("application", "json").compareTo(stream) > 0);
    }
}
