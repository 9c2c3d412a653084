package io.reactorraft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.client.internal.connection.Connection;
import io.reactorraft.client.internal.connection.Document;
import io.reactorraft.client.internal.connection.Failure;
import io.reactorraft.client.internal.connection.Network;
import io.reactorraft.spi.internal.HostPort;
import io.rsocket.Payload;
import io.rsocket.RSocket;
import io.rsocket.exceptions.ApplicationErrorException;
import io.rsocket.exceptions.RejectedException;
import io.rsocket.metadata.CompositeMetadata;
import io.rsocket.metadata.RoutingMetadata;
import io.rsocket.util.DefaultPayload;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.test.scheduler.VirtualTimeScheduler;

/** Servers in virtual time, whose answers a test scripts. The server {@code s1} listens at {@code s1:1}, and so on. */
public final class ScriptedCluster implements Network {
    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final Map<String, Server> servers = new TreeMap<>();
    private final Map<String, Function<Sent, Flux<String>>> routes = new HashMap<>();
    private final List<Sent> sent = new CopyOnWriteArrayList<>();
    private String leader = "s1";
    private long writers;

    Scheduler callbacks = Schedulers.immediate();

    /** Where a load balancer leads new connections. */
    final Map<String, String> balancers = new HashMap<>();

    /** Where DNS has a host now, while Java's cache does not know it. */
    final Map<String, String> moves = new HashMap<>();

    /** A request that has reached a server. */
    public record Sent(String server, String route, Document data) {}

    /** One server. It tells the addresses of all servers. */
    public final class Server {
        private final String id;
        private final List<Socket> sockets = new ArrayList<>();
        String clusterId = "test";
        public String moreFields = "'history':'a1',";
        long term = 5;
        int release = 8;
        public boolean isDown;
        boolean hangs;
        boolean isCutOff;

        Server(String id) {
            this.id = id;
        }

        void kill() {
            isDown = true;
            breakConnections();
        }

        public void breakConnections() {
            List.copyOf(sockets).forEach(Socket::dispose);
        }

        int connections() {
            return sockets.size();
        }

        long openConnections() {
            return sockets.stream().filter(socket -> !socket.isDisposed()).count();
        }

        private Flux<String> answer(Sent request) {
            if (hangs) {
                return Flux.never();
            }

            if (request.route.equals("cluster")) {
                return release < 4 ? refuse("not-found") : Flux.just(view()).concatWith(Flux.never());
            }
            if (isCutOff) {
                return refuse("no-leader");
            }
            if (request.data
                    .findText("key")
                    .filter(key -> key.endsWith("/probe"))
                    .isPresent()) {
                return refuse("not-found");
            }
            sent.add(request);
            Flux<String> answers = Objects.requireNonNull(routes.get(request.route), request.route)
                    .apply(request);
            return request.route.equals("watch") ? answers.map(events -> "{'events':[" + events + "]}") : answers;
        }

        private String view() {
            String members = servers.keySet().stream()
                    .map(each -> "{'id':'%s','rsocket':%s}".formatted(each, "'" + each + ":1'"))
                    .collect(Collectors.joining(","));
            return "{%s'clusterId':'%s','id':'%s','term':%d,'leader':'%s','members':[%s]}"
                    .formatted(
                            moreFields + "'watchBatches':" + (release >= 7) + ",",
                            clusterId,
                            id,
                            term,
                            leader,
                            members);
        }
    }

    private static final class Socket implements RSocket {
        private final Server server;
        private final Sinks.Empty<Void> closed = Sinks.empty();
        private volatile boolean isDisposed;

        Socket(Server server) {
            this.server = server;
        }

        @Override
        public Mono<Payload> requestResponse(Payload payload) {
            return requestStream(payload).next();
        }

        @Override
        public Flux<Payload> requestStream(Payload payload) {
            String route = new RoutingMetadata(new CompositeMetadata(payload.sliceMetadata(), false)
                            .iterator()
                            .next()
                            .getContent())
                    .iterator()
                    .next();
            Document data = route.startsWith("coordination.")
                    ? new Document()
                    : Document.parse(payload.getDataUtf8().getBytes(StandardCharsets.UTF_8));
            return server.answer(new Sent(server.id, route, data))
                    .map(json -> DefaultPayload.create(json.replace('\'', '"')))
                    .takeUntilOther(closed.asMono());
        }

        @Override
        public void dispose() {
            isDisposed = true;
            closed.tryEmitError(new ClosedChannelException());
        }

        @Override
        public boolean isDisposed() {
            return isDisposed;
        }
    }

    public ScriptedCluster() {
        Stream.of("s1", "s2", "s3").forEach(id -> servers.put(id, new Server(id)));
        on("writer.open", request -> Flux.just("{'writer':%d,'window':4}".formatted(++writers)));
        on("writer.close", request -> Flux.just("{}"));
    }

    /** A problem document for a request that had no effect. */
    static Flux<String> refuse(String type) {
        return Flux.error(new RejectedException(problem(type)));
    }

    /** A problem document for a request that may have had an effect. */
    static Flux<String> unknown() {
        return Flux.error(new ApplicationErrorException(problem("outcome-unknown")));
    }

    private static String problem(String type) {
        return "{\"type\":\"urn:reactor-raft:problem:%s\",\"detail\":\"it is %s\",\"revision\":7}"
                .formatted(type, type);
    }

    /** Answers are JSON with single quotes. */
    void on(String route, Function<Sent, Flux<String>> answer) {
        routes.put(route, answer);
    }

    /** Gives each request the next of these answers, and the last from then on. */
    public void on(String route, List<Flux<String>> answers) {
        on(route, request -> answers.get(Math.min(sent(route).size(), answers.size()) - 1));
    }

    public List<Sent> sent(String route) {
        return sent.stream().filter(each -> each.route.equals(route)).toList();
    }

    public Server server(String id) {
        return Objects.requireNonNull(servers.get(id));
    }

    public Collection<Server> servers() {
        return servers.values();
    }

    void leader(String id) {
        leader = id;
    }

    public RaftClient client(String... addresses) {
        return new WiredClient(this, RaftClient.builder(addresses).settings());
    }

    public void pass(Duration duration) {
        time.advanceTimeBy(duration);
    }

    @Override
    public Scheduler loop() {
        return time;
    }

    @Override
    public Flux<InetSocketAddress> resolve(HostPort address) {
        return Flux.just(InetSocketAddress.createUnresolved(address.host(), address.port()));
    }

    @Override
    public Mono<Connection> connect(HostPort address, InetSocketAddress target) {
        return Mono.fromSupplier(() -> {
            Server server = server(balancers.getOrDefault(target.getHostString(), target.getHostString()));
            if (server.isDown) {
                throw Failure.unreachable("connection refused");
            }
            Socket socket = new Socket(server);
            server.sockets.add(socket);
            return new Connection(socket, address, () -> null, error -> error);
        });
    }

    @Override
    public void close() {}

    @Override
    public Scheduler callbacks() {
        return callbacks;
    }

    @Override
    public Scheduler urgentCallbacks() {
        return Schedulers.immediate();
    }

    @Override
    public Flux<InetSocketAddress> moved(HostPort address) {
        return Mono.justOrEmpty(moves.get(address.host()))
                .map(host -> InetSocketAddress.createUnresolved(host, 1))
                .flux();
    }

    @Override
    public Mono<Void> requirePlainText(HostPort address, InetSocketAddress target) {
        return Mono.empty();
    }

    /** With what the call has failed by now. */
    public static Throwable failure(CompletableFuture<?> call) {
        assertThat(call).isCompletedExceptionally();
        return call.handle((done, failed) -> failed).join();
    }
}
