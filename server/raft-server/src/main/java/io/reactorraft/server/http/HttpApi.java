package io.reactorraft.server.http;

import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.reactorraft.server.access.Access;
import io.reactorraft.server.access.PortAccess;
import io.reactorraft.server.access.SecurityFiles;
import io.reactorraft.server.api.ConnectionLimit;
import io.reactorraft.server.api.RequestGate;
import io.reactorraft.server.metrics.ServerMetrics;
import io.reactorraft.spi.internal.HostPort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;
import reactor.netty.DisposableServer;
import reactor.netty.FutureMono;
import reactor.netty.NettyPipeline;
import reactor.netty.http.HttpProtocol;
import reactor.netty.http.server.HttpServer;
import reactor.netty.resources.LoopResources;

/**
 * The HTTP port of one member. Opened before its node recovers, closed after the node stopped; the {@link RequestGate} says what
 * may come in between.
 */
public final class HttpApi {

    /** Few are enough: nothing here blocks, and the node's own threads do the work. */
    private static final int MAX_EVENT_LOOPS = 4;

    /** Longer than the longest key, every byte of it percent-encoded. */
    static final int MAX_REQUEST_LINE_BYTES = 8 << 10;

    static final int MAX_HEADER_BYTES = 16 << 10;

    /** Answers that are on their way when the server stops get this long to get through. */
    private static final Duration LAST_ANSWERS = Duration.ofSeconds(1);

    private final HttpSettings settings;
    private final Opened opened;
    private final DisposableServer server;
    private final Router router;

    private HttpApi(HttpSettings settings, Opened opened, DisposableServer server, Router router) {
        this.settings = settings;
        this.opened = opened;
        this.server = server;
        this.router = router;
    }

    private record Opened(
            ChannelGroup connections, LoopResources loops, AtomicInteger inFlight, Sinks.Empty<Void> ending) {}

    /** Opens the port with all of its routes; the error of an address that is taken says so. */
    public static Mono<HttpApi> open(
            HttpSettings settings, RequestGate gate, String version, ServerMetrics metrics, Access access) {
        PortAccess portAccess = access.portAccess("http");
        // Whoever has to show a token is no web page that borrowed our address.
        HostCheck hosts = new HostCheck(settings.ownHosts(), !access.asksEverybody());
        return open(settings, gate, portAccess, opened -> {
            List<Route> routes = new ArrayList<>(Probes.of(gate, metrics));
            routes.addAll(new KeyValueRoutes(gate, portAccess).routes());
            // Each stream ends by itself: one whose client has just left fails, and must not keep the others, or a
            // stop, from ending.
            Mono<Void> ending = opened.ending.asMono().publishOn(Schedulers.parallel());
            EventStream.Settings streams =
                    new EventStream.Settings(settings.limits().keepAlive(), ending);
            routes.add(RangeRoute.of(gate));
            routes.add(new WatchRoute(gate, streams).route());
            routes.add(new SettingsRoute(gate).route());
            routes.add(new BackupRoute(gate, settings.requestTimeout(), metrics).route());
            routes.addAll(new LockRoutes(gate, portAccess).routes());
            routes.addAll(new JobRoutes(gate).routes());
            routes.addAll(new MembersRoutes(gate).routes());
            routes.addAll(NodeRoutes.all(gate, version, streams));
            routes.add(OpenApiRoute.create());
            routes.addAll(PageRoutes.all());
            return new Router(routes, hosts, portAccess, settings, gate.clients(), opened.inFlight, metrics);
        });
    }

    /** Opens a port with probes and metrics only. */
    public static Mono<HttpApi> openMetrics(HttpSettings settings, RequestGate gate, ServerMetrics metrics) {
        PortAccess portAccess = new Access(SecurityFiles.NONE, metrics.security()).portAccess("metrics");
        return open(settings, gate, portAccess, opened -> {
            HostCheck anyHost = new HostCheck(Set.of(), false);
            return new Router(
                    Probes.of(gate, metrics), anyHost, portAccess, settings, gate.clients(), opened.inFlight, metrics);
        });
    }

    private static Mono<HttpApi> open(
            HttpSettings settings, RequestGate gate, PortAccess portAccess, Function<Opened, Router> routing) {
        return Mono.defer(() -> {
            int threads = Math.min(MAX_EVENT_LOOPS, Runtime.getRuntime().availableProcessors());
            Opened opened = new Opened(
                    new DefaultChannelGroup("raft-http", GlobalEventExecutor.INSTANCE),
                    LoopResources.create("raft-http", Math.max(2, threads), true),
                    new AtomicInteger(),
                    Sinks.empty());
            Router router = routing.apply(opened);
            return server(settings, gate.connections(), portAccess, opened)
                    .handle(router::handle)
                    .bind()
                    .<HttpApi>map(server -> new HttpApi(settings, opened, server, router))
                    .onErrorResume(error -> release(opened.loops).then(Mono.error(error)));
        });
    }

    private static HttpServer server(
            HttpSettings settings, ConnectionLimit connections, PortAccess portAccess, Opened opened) {
        HttpSettings.Limits limits = settings.limits();
        return HttpServer.create()
                .host(settings.listen().host())
                .port(settings.listen().port())
                .runOn(opened.loops)
                .channelGroup(opened.connections)
                .protocol(HttpProtocol.HTTP11)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .idleTimeout(limits.idleTimeout())
                .httpRequestDecoder(decoder ->
                        decoder.maxInitialLineLength(MAX_REQUEST_LINE_BYTES).maxHeaderSize(MAX_HEADER_BYTES))
                .doOnChannelInit((observer, channel, remote) -> {
                    ConnectionAdmission.admit(channel, connections);
                    ChannelPipeline pipeline = channel.pipeline();
                    pipeline.addAfter(NettyPipeline.HttpCodec, "raft-pipelining", new PipelinedRequests());
                    pipeline.addAfter(NettyPipeline.HttpCodec, "raft-responses", new ResponseHeads());
                    SlowHeads.watch(pipeline, limits.headTimeout(), () -> portAccess.dawdled(channel));
                    portAccess.guard(channel);
                });
    }

    /** Where it listens, with the port that was bound. */
    public HostPort address() {
        return settings.listen().withPort(server.port());
    }

    List<Route> routes() {
        return router.routes();
    }

    /** How many requests, streams included, are being answered. */
    int inFlight() {
        return opened.inFlight.get();
    }

    /** Ends all streams; new ones end at once. Everything else goes on. */
    public void endStreams() {
        opened.ending.tryEmitEmpty();
    }

    /** Lets answers on their way get through, for a moment, and closes port and connections. Never fails. */
    public Mono<Void> close() {
        return Mono.defer(() -> {
            endStreams();
            return FutureMono.from(server.channel().close())
                    .then(lastAnswers())
                    .then(Mono.defer(() -> FutureMono.from(opened.connections.close())))
                    .onErrorComplete()
                    .then(release(opened.loops));
        });
    }

    /**
     * Completes once all requests are answered, or their time is over. Polling is enough, because only a stop waits for
     * this.
     */
    private Mono<Void> lastAnswers() {
        return Flux.interval(Duration.ZERO, Duration.ofMillis(10))
                .onBackpressureDrop()
                .takeUntil(glance -> opened.inFlight.get() == 0)
                .take(LAST_ANSWERS)
                .then();
    }

    private static Mono<Void> release(LoopResources loops) {
        return loops.disposeLater(Duration.ZERO, LAST_ANSWERS).onErrorComplete();
    }
}
