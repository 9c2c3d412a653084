package io.reactorraft.server.rsocket;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.reactorraft.Leadership;
import io.reactorraft.coordination.store.Commands;
import io.reactorraft.coordination.store.Key;
import io.reactorraft.coordination.store.WatchEvent;
import io.reactorraft.coordination.store.proto.Command;
import io.reactorraft.coordination.store.proto.Condition;
import io.reactorraft.server.SettingText;
import io.reactorraft.server.api.ConnectionLimit;
import io.reactorraft.server.api.Documents;
import io.reactorraft.server.api.Json;
import io.reactorraft.server.api.Operations;
import io.reactorraft.server.api.Problem;
import io.reactorraft.server.api.ProblemType;
import io.reactorraft.server.api.Problems;
import io.reactorraft.server.api.Readiness;
import io.reactorraft.server.api.Replica;
import io.reactorraft.server.trace.TraceParent;
import io.rsocket.Payload;
import io.rsocket.RSocket;
import io.rsocket.exceptions.ApplicationErrorException;
import io.rsocket.exceptions.RejectedException;
import io.rsocket.util.DefaultPayload;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * What a connection may ask. Requests fail with the problem as text: {@code REJECTED} where nothing was done, {@code
 * APPLICATION_ERROR} where it may have been.
 */
final class Routes implements RSocket {

    /** The most streams of leadership on one connection. A gateway may open one for each of its users; a leak ends here. */
    static final int MAX_LEADERSHIP_STREAMS = 1_000;

    private static final Map<String, BiFunction<Routes, Request, Flux<ObjectNode>>> STREAMS =
            Map.of("leadership", Routes::leadership, "watch", Routes::watch);
    private static final Map<String, BiFunction<Routes, Request, Mono<ObjectNode>>> REQUESTS = Map.of(
            "kv.get", Routes::get,
            "kv.put", Routes::put,
            "kv.delete", Routes::delete,
            "status", Routes::status);
    private static final int MAX_SHOWN = 300;

    private static final Duration TOO_MANY_STREAMS_RETRY = Duration.ofSeconds(5);

    private final AtomicInteger leadershipStreams = new AtomicInteger();
    private final Readiness gate;
    private final String version;
    private final Duration timeout;
    private final Publisher<?> ending;
    private final Client client;

    /** Who asks, how its data and metadata are written, and what it may do. */
    record Client(ClientConnection connection, DataFormat data, MetadataFormat metadata, ClientAccess access) {}

    /** All streams end when {@code ending} completes. */
    Routes(Readiness gate, String version, Duration timeout, Publisher<?> ending, Client client) {
        this.gate = gate;
        this.version = version;
        this.timeout = timeout;
        this.ending = ending;
        this.client = client;
    }

    /** The request, if there is such a route and the client may use it. */
    private Request request(Payload payload, boolean stream) {
        return Request.of(payload, client.data(), client.metadata(), metadata -> {
            client.access().require(metadata.route(), metadata.token());
            client.connection().setStranger(false);
            requireRoute(metadata.route(), stream);
        });
    }

    private static void requireRoute(String route, boolean stream) {
        if ((stream ? STREAMS : REQUESTS).containsKey(route)) {
            return;
        }
        if ((stream ? REQUESTS : STREAMS).containsKey(route)) {
            throw Problem.invalid("route", stream ? "is a request-response" : "is a request-stream");
        }
        throw Problem.of(
                ProblemType.NOT_FOUND,
                "there is no route '" + SettingText.excerpt(route, MAX_SHOWN)
                        + "': leadership, watch, kv.get, kv.put, kv.delete, status");
    }

    @Override
    public Mono<Payload> requestResponse(Payload payload) {
        return Mono.defer(() -> {
                    Request request = request(payload, false);
                    boolean write = ClientAccess.CHANGES.contains(request.route());
                    return Mono.defer(() -> requireNonNull(REQUESTS.get(request.route()))
                                    .apply(this, request))
                            .onErrorMap(error -> failure(error, write))
                            .map(document -> payload(request, document))
                            .contextWrite(context -> TraceParent.addTo(context, request.traces()));
                })
                .onErrorMap(Problem.class, problem -> failure(problem, false));
    }

    @Override
    public Flux<Payload> requestStream(Payload payload) {
        return Flux.defer(() -> {
                    Request request = request(payload, true);
                    return requireNonNull(STREAMS.get(request.route()))
                            .apply(this, request)
                            .map(document -> payload(request, document))
                            .takeUntilOther(client.access().dismissal(request.route(), request.token()));
                })
                .onErrorMap(error -> failure(error, false))
                .takeUntilOther(ending);
    }

    /** As fast as the client reads, however much it asked for: the next event is taken once there is room for it. */
    private <T> Flux<T> paced(Flux<T> events) {
        // Events are written down on the event loop of the connection, so that no client waits for those of others.
        Scheduler loop = Schedulers.fromExecutor(client.connection().channel().eventLoop());
        return events.concatMap(
                event -> client.connection().room().thenReturn(event).subscribeOn(loop), 0);
    }

    private Flux<ObjectNode> leadership(Request request) {
        request.only(Set.of());
        Flux<Leadership> changes = Flux.using(
                this::openLeadershipStream,
                open -> gate.opened().flatMapMany(replica -> replica.node().leadership()),
                open -> leadershipStreams.decrementAndGet());
        return paced(changes).map(Documents::leadership);
    }

    /** Counts one more stream; answers how many there are. */
    private int openLeadershipStream() {
        int open = leadershipStreams.incrementAndGet();
        if (open > MAX_LEADERSHIP_STREAMS) {
            leadershipStreams.decrementAndGet();
            throw Problem.overloaded(
                    "this connection has " + MAX_LEADERSHIP_STREAMS + " streams of leadership open: cancel some first",
                    TOO_MANY_STREAMS_RETRY);
        }
        return open;
    }

    private Flux<ObjectNode> watch(Request request) {
        request.only(Set.of("prefix", "from"));
        String prefix = request.text("prefix");
        Long asked = request.number("from", 1);
        long from = asked == null ? 0 : asked;
        ByteString bytes = ByteString.copyFromUtf8(prefix == null ? "" : prefix);
        Object address = ConnectionLimit.client(client.connection().remoteAddress());
        Flux<WatchEvent> events = gate.opened()
                .flatMapMany(replica -> Operations.checkWatch(replica, from, address)
                        .thenMany(Operations.watch(replica, bytes, from, address)));
        return paced(events).map(Routes::event);
    }

    private static ObjectNode event(WatchEvent event) {
        ObjectNode body = Json.object();
        if (event instanceof WatchEvent.Changed changed) {
            body.put("event", changed.change().isDelete() ? "delete" : "put");
            body.setAll(Documents.change(changed.change()));
        } else if (event instanceof WatchEvent.Bookmark bookmark) {
            body.put("event", "bookmark");
            body.put("revision", bookmark.revision());
        } else if (event instanceof WatchEvent.Lagged lagged) {
            body.put("event", "lagged");
            body.put("resume", lagged.resume());
        }
        return body;
    }

    private Mono<ObjectNode> status(Request request) {
        return Mono.fromSupplier(() -> Documents.status(gate.pass(), version));
    }

    private Mono<ObjectNode> get(Request request) {
        Replica replica = gate.pass();
        request.only(Set.of("key", "consistency", "revision"));
        Key key = key(request);
        Operations.At at =
                new Operations.At(Operations.consistency(request.text("consistency")), request.number("revision", 0));
        return Operations.get(replica, key, at, timeout)
                .map(found -> Documents.entry(key.bytes(), found, found.revision()));
    }

    private Mono<ObjectNode> put(Request request) {
        Replica replica = gate.pass();
        request.only(Set.of("key", "value", "ifMatch", "ifNoneMatch", "idempotencyKey"));
        ByteString value = UnsafeByteOperations.unsafeWrap(request.bytes("value", Commands.MAX_VALUE_BYTES));
        Command put = Commands.put(key(request), value, condition(request));
        return Operations.change(replica, once(request, put), timeout).map(Documents::put);
    }

    private Mono<ObjectNode> delete(Request request) {
        Replica replica = gate.pass();
        request.only(Set.of("key", "ifMatch", "idempotencyKey"));
        Command delete = Commands.delete(key(request), condition(request));
        return Operations.change(replica, once(request, delete), timeout).map(Documents::deleted);
    }

    private static Key key(Request request) {
        String key = request.text("key");
        if (key == null) {
            throw Problem.invalid("key", "is missing");
        }
        return Operations.key(ByteString.copyFromUtf8(key));
    }

    private static Command once(Request request, Command change) {
        return Operations.once(request.text("idempotencyKey"), change);
    }

    /** {@code ifMatch} is a revision, {@code ifNoneMatch} can only be {@code *}. */
    private static Condition condition(Request request) {
        Long revision = request.number("ifMatch", 1);
        String none = request.text("ifNoneMatch");
        if (none != null && !none.equals("*")) {
            throw Problem.invalid("ifNoneMatch", "may say *; nothing else has a meaning for a change");
        }
        if (none != null && revision != null) {
            throw Problem.invalid("ifNoneMatch", "contradicts ifMatch: the two never hold together");
        }
        if (none != null) {
            return Commands.absent();
        }
        return revision == null ? Commands.always() : Commands.revision(List.of(revision));
    }

    private static Payload payload(Request request, ObjectNode document) {
        return DefaultPayload.create(request.format().bytes(document));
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
