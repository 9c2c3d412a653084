package io.reactorraft.server.rsocket;

import io.netty.buffer.ByteBufUtil;
import io.reactorraft.server.access.Permit;
import io.reactorraft.server.access.Reach;
import io.reactorraft.server.access.Role;
import io.reactorraft.server.api.Problem;
import io.reactorraft.server.api.ProblemType;
import io.reactorraft.server.api.Problems;
import io.reactorraft.server.api.RequestGate;
import io.reactorraft.server.rsocket.MetadataFormat.Metadata;
import io.reactorraft.server.store.ClientBytes;
import io.reactorraft.server.text.SettingText;
import io.reactorraft.server.trace.TraceParent;
import io.rsocket.Payload;
import io.rsocket.RSocket;
import io.rsocket.exceptions.ApplicationErrorException;
import io.rsocket.exceptions.RejectedException;
import io.rsocket.util.DefaultPayload;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Dispatches the requests of one connection to their routes. Requests fail with the problem as text: {@code REJECTED}
 * where nothing was done, {@code APPLICATION_ERROR} where it may have been.
 */
final class Routes implements RSocket {

    private static final int MAX_SHOWN = 300;

    private final Map<String, Route> routes = new LinkedHashMap<>();
    private final Publisher<?> ending;
    private final Client client;
    private final ClientBytes clients;

    /** A client's connection, the formats of its data and metadata, and its permissions. */
    record Client(ClientConnection connection, DataFormat data, MetadataFormat metadata, ClientAccess access) {}

    /** All streams end when {@code ending} completes. */
    Routes(
            RequestGate gate,
            String version,
            Duration timeout,
            Publisher<?> ending,
            StreamLimit streams,
            Client client) {
        this.ending = ending;
        this.client = client;
        this.clients = gate.clients();
        add(new ClusterRoutes(gate, version, client).routes());
        add(new KeyRoutes(gate, timeout, client).routes());
        add(new CoordinationRoutes(gate, timeout, client, streams).routes());
    }

    private void add(List<Route> more) {
        more.forEach(route -> routes.put(route.name(), route));
    }

    /** Reads and releases the payload. Its data is not looked at unless there is such a route, and the client may use it. */
    private Call admit(Payload payload, ClientBytes.Share memory) {
        try {
            if (!payload.hasMetadata()) {
                throw Problem.invalid("route", "the request has no metadata, and so no route");
            }
            Metadata metadata = client.metadata().read(payload.sliceMetadata());
            Route route = routes.get(metadata.route());
            Permit permit = route == null
                    ? client.access().admit(metadata.route(), Role.READ, Reach.BY_PREFIX, metadata.token())
                    : client.access().admit(route.name(), route.role(), route.reach(), metadata.token());
            client.connection().setStranger(false);
            if (route == null) {
                throw Problem.of(
                        ProblemType.NOT_FOUND,
                        "there is no route '" + SettingText.excerpt(metadata.route(), MAX_SHOWN) + "': "
                                + String.join(", ", routes.keySet()));
            }
            Call call = new Call(route, metadata, permit, ByteBufUtil.getBytes(payload.data()), memory);
            call.retain(call.data().length);
            return call;
        } finally {
            payload.release();
        }
    }

    @Override
    public Mono<Payload> requestResponse(Payload payload) {
        return Mono.using(clients::share, memory -> {
                    Call call = admit(payload, memory);
                    if (!(call.route() instanceof Route.Single route)) {
                        throw Problem.invalid("route", "is a request-stream");
                    }
                    return Mono.defer(() -> route.answer().apply(call))
                            .onErrorMap(error -> failure(error, route.role().allows(Role.WRITE)))
                            .map(DefaultPayload::create)
                            .contextWrite(context ->
                                    TraceParent.addTo(context, call.metadata().traces()));
                })
                .onErrorMap(Problem.class, problem -> failure(problem, false));
    }

    @Override
    public Flux<Payload> requestStream(Payload payload) {
        return Flux.using(clients::share, memory -> {
                    Call call = admit(payload, memory);
                    if (!(call.route() instanceof Route.Stream route)) {
                        throw Problem.invalid("route", "is a request-response");
                    }
                    return route.answers()
                            .apply(call)
                            .map(DefaultPayload::create)
                            .takeUntilOther(call.permit().dismissal());
                })
                .onErrorMap(error -> failure(error, false))
                .takeUntilOther(ending);
    }

    private static Throwable failure(Throwable error, boolean write) {
        if (error instanceof RejectedException || error instanceof ApplicationErrorException) {
            return error;
        }
        Problem problem = Problems.of(error, write);
        String text = problem.document().toString();
        return problem.isUnknown() ? new ApplicationErrorException(text) : new RejectedException(text);
    }
}
