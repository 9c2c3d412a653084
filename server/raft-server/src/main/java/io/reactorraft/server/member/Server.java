package io.reactorraft.server.member;

import io.reactorraft.Alarm;
import io.reactorraft.Consistency;
import io.reactorraft.Ending;
import io.reactorraft.Leadership;
import io.reactorraft.RaftNode;
import io.reactorraft.coordination.internal.serving.ClientSessions;
import io.reactorraft.coordination.internal.serving.ServedState;
import io.reactorraft.coordination.internal.store.Commands;
import io.reactorraft.coordination.internal.store.proto.Command;
import io.reactorraft.coordination.internal.store.proto.Result;
import io.reactorraft.rsocket.RSocketTransport;
import io.reactorraft.rsocket.RSocketTransportConfig;
import io.reactorraft.rsocket.TlsFiles;
import io.reactorraft.server.access.Access;
import io.reactorraft.server.access.CertificateExpiry;
import io.reactorraft.server.access.SecurityFiles;
import io.reactorraft.server.access.SecurityFiles.Waiver;
import io.reactorraft.server.api.Operations;
import io.reactorraft.server.api.Replica;
import io.reactorraft.server.api.RequestGate;
import io.reactorraft.server.http.HttpApi;
import io.reactorraft.server.http.HttpSettings;
import io.reactorraft.server.metrics.ServerMetrics;
import io.reactorraft.server.rsocket.RSocketApi;
import io.reactorraft.server.store.KeyValueStore;
import io.reactorraft.server.store.Watches;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spi.internal.HostPort;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.util.retry.Retry;

/**
 * One member of a cluster: a node, the store it replicates, and the HTTP port in front.
 *
 * <p>The HTTP port opens first and closes last, so that probes are answered throughout; the {@link RequestGate} between the two
 * lets requests in while the node runs. Started once, stopped once; safe on any thread.
 */
public final class Server {

    /** Between two attempts to ask the leader how far the group is. */
    private static final Duration CATCH_UP = Duration.ofMillis(500);

    private final ServerConfig config;
    private final Nodes nodes;
    private final String version;
    private final ServedState locks = new ServedState();
    private final KeyValueStore store = new KeyValueStore();

    /** One thread, which tells watchers. */
    private final Scheduler background = Schedulers.newSingle("raft-watch", true);

    private final Disposable.Composite checks = Disposables.composite();
    private final RequestGate gate = new RequestGate();
    private final Watches watches = new Watches(store, background, gate.clients());
    private final ServerMetrics metrics;
    private final Access access;
    private final Mono<Void> closePeers;
    private final AtomicReference<@Nullable HttpApi> http = new AtomicReference<>();
    private final AtomicReference<@Nullable HttpApi> metricsPort = new AtomicReference<>();
    private final AtomicReference<@Nullable RSocketApi> rsocket = new AtomicReference<>();
    private final AtomicReference<@Nullable RaftNode<Command, Result>> node = new AtomicReference<>();

    /** A server that is not yet started; {@code version} is what it tells its clients. */
    public Server(ServerConfig config, String version) {
        this(config, version, transport(config.ports().security()));
    }

    private static RSocketTransport transport(SecurityFiles security) {
        RSocketTransportConfig config = RSocketTransportConfig.defaults().withStrictHostNames(true);
        TlsFiles files = security.peers();
        return new RSocketTransport(
                files == null
                        ? config
                        : config.withTls(files)
                                .withPlainTextPeers(security.optional().contains(Waiver.PEER)));
    }

    private Server(ServerConfig config, String version, RSocketTransport peers) {
        this(config, version, Nodes.real(peers), peers.close());
        metrics.security().showPeers(peers::refusals);
    }

    Server(ServerConfig config, String version, Nodes nodes) {
        this(config, version, nodes, Mono.empty());
    }

    private Server(ServerConfig config, String version, Nodes nodes, Mono<Void> closePeers) {
        this.config = config;
        this.version = version;
        this.nodes = nodes;
        this.closePeers = closePeers;
        this.metrics = new ServerMetrics(version, config.clusterId());
        this.access = new Access(config.ports().security(), metrics.security());
        store.dependOn(locks);
    }

    /** The addresses at which a started server listens for clients and for peers. */
    public record Ready(String id, HostPort http, HostPort peer) {}

    /**
     * Opens the HTTP port, recovers the log and joins in. Waits for no peer.
     *
     * <p>Errors: {@link StartRefusedException}, also as a cause, where starting again changes nothing; {@link
     * WrongConfigurationException} where the configuration contradicts itself.
     */
    public Mono<Ready> start() {
        return openMetrics()
                .then(access.ready())
                .then(openRSocket())
                .then(HttpApi.open(httpSettings(), gate, version, metrics, access)
                        .onErrorMap(error -> cannotListen("HTTP", "--http-listen", config.httpListen(), error)))
                .doOnNext(http::set)
                .publishOn(RaftSchedulers.blocking()) // making a node looks for its parts in jars
                .flatMap(opened -> {
                    RaftNode<Command, Result> created = create(opened);
                    node.set(created);
                    ClientSessions sessions = locks.clientSessions(created);
                    return created.start().then(Mono.fromSupplier(() -> {
                        run(new Replica(created, store, watches, sessions, config.clusterId()));
                        return new Ready(config.id(), opened.address(), config.peerListen());
                    }));
                });
    }

    private void run(Replica replica) {
        metrics.show(replica);
        gate.open(replica);
        replica.sessions()
                .keepExpiring(
                        store::firstDeadlineMillis,
                        Mono.defer(() -> Operations.change(
                                        replica,
                                        Commands.expire(),
                                        config.timing().requestTimeout()))
                                .map(Result::getDeleted));
        checks.add(catchUp(replica.node())
                .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, CATCH_UP))
                .subscribe(index -> gate.caughtUp()));
        checks.add(new WatchCheck(replica.node().readIndex(Consistency.LINEARIZABLE), watches, background)
                .run()
                .subscribe());
        checks.add(AlarmCheck.run(replica, background).subscribe());
        checks.add(MemoryCheck.run(store, background).subscribe());
        checks.add(CertificateExpiry.watch(config.ports().security(), metrics.security()::expires)
                .subscribe());
    }

    /** A restored store leaps at its first command, which ends all watches. So it gets a harmless command before the member is ready. */
    private Mono<Long> catchUp(RaftNode<Command, Result> started) {
        Mono<Long> read = started.readIndex(Consistency.LINEARIZABLE);
        return read.flatMap(
                index -> store.awaitsLeap() ? started.propose(Commands.expire()).then(read) : Mono.just(index));
    }

    private Mono<Void> openMetrics() {
        HostPort listen = config.ports().metrics();
        if (listen == null) {
            return Mono.empty();
        }
        HttpSettings settings =
                new HttpSettings(listen, Set.of(), config.timing().requestTimeout());
        return HttpApi.openMetrics(settings, gate, metrics)
                .onErrorMap(error -> cannotListen("metrics", "--metrics-listen", listen, error))
                .doOnNext(metricsPort::set)
                .then();
    }

    private Mono<Void> openRSocket() {
        HostPort listen = config.ports().rsocket();
        if (listen == null) {
            return Mono.empty();
        }
        return RSocketApi.open(listen, gate, version, config.timing().requestTimeout(), access.portAccess("rsocket"))
                .onErrorMap(error -> cannotListen("RSocket", "--rsocket-listen", listen, error))
                .doOnNext(rsocket::set)
                .then();
    }

    private RaftNode<Command, Result> create(HttpApi opened) {
        RSocketApi rsocketApi = rsocket.get();
        Map<String, String> tags =
                MemberTags.of(config, opened.address(), rsocketApi == null ? null : rsocketApi.address());
        try {
            return nodes.create(config, tags, store, locks, metrics.node());
        } catch (IllegalArgumentException contradictory) {
            throw new WrongConfigurationException(contradictory);
        }
    }

    private HttpSettings httpSettings() {
        Set<String> ownHosts = new HashSet<>(config.ports().httpHosts());
        if (!config.httpListen().isWildcard()) {
            ownHosts.add(config.httpListen().host());
        }
        HostPort advertise = config.httpAdvertise();
        if (advertise != null) {
            ownHosts.add(advertise.host());
        }
        return new HttpSettings(config.httpListen(), ownHosts, config.timing().requestTimeout());
    }

    private static Throwable cannotListen(String what, String flag, HostPort listen, Throwable error) {
        Throwable cause = error.getCause();
        String why = String.valueOf((cause == null ? error : cause).getMessage());
        return new StartRefusedException(
                StartRefusedException.Kind.ADDRESS,
                "cannot listen for " + what + " at " + listen + " (" + why + "): "
                        + (why.contains("in use") ? "end the process that does, or set " : "set another ") + flag,
                error);
    }

    /** Who leads, as this member sees it; see {@link RaftNode#leadership}. Only once started. */
    public Flux<Leadership> leadership() {
        return Flux.defer(() -> started().leadership());
    }

    /** How the node ended, or as an error what ended it; requests are refused from then on. Only once started. */
    public Mono<Ending> closed() {
        return Mono.defer(() -> started().closed()).doOnTerminate(() -> gate.close("the node has ended"));
    }

    /** Whether the state machine has halted with an {@link OutOfMemoryError}. Only a restart ends such a halt. */
    public boolean hasHaltedForMemory() {
        RaftNode<Command, Result> created = node.get();
        return created != null
                && created.status().alarms().stream()
                        .anyMatch(alarm -> alarm.kind() == Alarm.Kind.APPLIER_HALTED
                                && alarm.message().contains(OutOfMemoryError.class.getName()));
    }

    private RaftNode<Command, Result> started() {
        RaftNode<Command, Result> created = node.get();
        if (created == null) {
            throw new IllegalStateException("the server was not started");
        }
        return created;
    }

    /**
     * Ends in order: not ready, streams ended, node stopped, last answers out, port closed. Takes the node's grace and two
     * seconds at most. Never fails.
     */
    public Mono<Void> stop() {
        return Mono.defer(() -> {
            gate.close("the server is stopping");
            HttpApi openedHttp = http.get();
            RSocketApi openedRSocket = rsocket.get();
            checks.dispose();
            if (openedHttp != null) {
                openedHttp.endStreams();
            }
            if (openedRSocket != null) {
                openedRSocket.endStreams();
            }
            return Mono.justOrEmpty(node.get())
                    .flatMap(RaftNode::stop)
                    .then(closePeers.onErrorComplete())
                    .then(Mono.justOrEmpty(openedRSocket).flatMap(RSocketApi::close))
                    .then(Mono.justOrEmpty(openedHttp).flatMap(HttpApi::close))
                    .then(Mono.justOrEmpty(metricsPort.get()).flatMap(HttpApi::close))
                    .doFinally(signal -> {
                        access.close();
                        watches.close();
                        background.dispose();
                        metrics.close();
                    });
        });
    }
}
