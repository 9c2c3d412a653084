package io.reactorraft.client.internal.servers;

import io.reactorraft.RaftException;
import io.reactorraft.client.ClientStatus;
import io.reactorraft.client.ClusterLeadership;
import io.reactorraft.client.internal.connection.Connection;
import io.reactorraft.client.internal.connection.Document;
import io.reactorraft.client.internal.connection.Failure;
import io.reactorraft.client.internal.connection.Network;
import io.reactorraft.rsocket.internal.network.QuietLog;
import io.reactorraft.spi.internal.HostPort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/**
 * Keeps the client connected to a server that works. A connection ends when it breaks or misses its keepalives. It is replaced when its
 * server fails a linearizable read that another server answers. All state belongs to the client's loop; methods are for any thread.
 */
public final class Connections {
    /** A client with so many requests between two probes moves to the leader, which saves a hop. Idle clients stay spread. */
    public static final int BUSY = 300;

    /** For so long the client looks for its own cluster, before it takes another cluster at its addresses for a replacement. */
    static final Duration OWN_CLUSTER_FIRST = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(Connections.class);

    /** A load balancer may lead to the same server several times. */
    private static final int REDIALS = 3;

    private static final String PROBED_KEY = "reactor-raft/probe";

    private final Scheduler loop;
    private final Duration silence;
    private final ServerSelector selector;
    private final KnownServers servers;
    private final OwnCluster cluster = new OwnCluster();
    private final QuietLog warnings = new QuietLog(LOG, System::nanoTime);
    private final Sinks.Many<ClusterLeadership> leaderships =
            Sinks.many().replay().latest();
    private final Sinks.Empty<Void> closed = Sinks.empty();
    private final Disposable.Swap probes = Disposables.swap();
    private Sinks.One<Connection> next = Sinks.one();
    private volatile @Nullable Connection current;
    private volatile ClientStatus status = new ClientStatus(null, null, false, null, List.of(), 0);
    private volatile @Nullable ClusterView view; // of the current connection
    private @Nullable Connection probed; // whose probe is under way
    private @Nullable String trouble; // why the last probe of the current connection failed
    private boolean available;
    private long lastAvailableNanos;
    private boolean started;
    private volatile boolean isClosed;
    private long connects;
    private long movedInTerm = -1;

    public Connections(Network network, List<HostPort> addresses, Duration silence) {
        this.loop = network.loop();
        this.silence = silence;
        this.servers = new KnownServers(addresses);
        this.selector = new ServerSelector(network, new Finds());
    }

    /**
     * Waits until there is a connection. Fails with {@link RaftException.Stopped} once the client is closed, and with a {@link Failure} if
     * all servers have refused the client from the start, or another cluster has taken their place.
     */
    public Mono<Connection> current() {
        return Mono.defer(() -> {
            Connection now = current;
            return now != null && !now.isClosed()
                    ? Mono.just(now)
                    : Mono.defer(this::await).subscribeOn(loop);
        });
    }

    private Mono<Connection> await() {
        if (isClosed) {
            return Mono.error(Connections::stopped);
        }
        start();
        Connection now = current;
        return now != null && !now.isClosed() ? Mono.just(now) : next.asMono();
    }

    private void start() {
        if (!started && !isClosed) {
            started = true;
            selector.anyOf(() -> servers.inOrder(null));
        }
    }

    static RaftException stopped() {
        return new RaftException.Stopped("the client is closed", null);
    }

    /** A request has failed in a way for which its server may be to blame. */
    public void doubt(Connection connection) {
        loop.schedule(() -> probe(connection));
    }

    /** Whether the client has a server, and that server says so. */
    public boolean shows(Predicate<ClusterView> fact) {
        ClusterView now = view;
        return now != null && fact.test(now);
    }

    public ClientStatus status() {
        return status;
    }

    public Flux<ClusterLeadership> leadership() {
        return leaderships.asFlux().onBackpressureLatest().doFirst(() -> loop.schedule(this::start));
    }

    public Mono<Void> closed() {
        return closed.asMono();
    }

    public Mono<Void> close() {
        return Mono.<Void>fromRunnable(() -> {
                    isClosed = true;
                    selector.stop();
                    closed.tryEmitEmpty(); // first, so that streams complete and do not fail
                    leaderships.tryEmitComplete();
                    release();
                    next.tryEmitError(stopped());
                    show();
                })
                .subscribeOn(loop);
    }

    private final class Finds implements ServerSelector.Listener {
        @Override
        public boolean wants(@Nullable Connection replaced) {
            return !isClosed && (current == null || current == replaced);
        }

        @Override
        public boolean knowsCluster() {
            return connects > 0;
        }

        @Override
        public void greeted(ClusterView told) {
            if (shows(now ->
                    now.serverId().equals(told.serverId()) && now.history().equals(told.history()))) {
                throw Failure.unreachable("it is the server that the client has already");
            }
        }

        @Override
        public void found(ServerSelector.Found found) {
            Connection connection = found.connection();
            connection.markEra(
                    cluster.admit(found.first().history(), isClusterAway() && servers.isGiven(connection.address())));
            adopt(found);
        }

        @Override
        public void failed(HostPort address, Failure why) {
            LOG.debug("Cannot use the server at {}: {}", address, why.detail());
            if (current != null || isClosed) {
                return;
            }
            servers.failed(address, why);
            show();
            if (servers.haveAllFailed()) {
                warnings.warn("unreachable", "The client has no connection, and keeps trying: " + servers.failures());
            }
            if (connects == 0 ? servers.doAllRefuse() : (isClusterAway() && servers.areReplaced())) {
                takeWaiting().tryEmitError(Failure.misconfigured(servers.failures()));
            }
        }
    }

    private void setAvailable(boolean now) {
        if (available) {
            lastAvailableNanos = loop.now(TimeUnit.NANOSECONDS);
        }
        available = now;
    }

    private boolean isClusterAway() {
        return !available && loop.now(TimeUnit.NANOSECONDS) - lastAvailableNanos >= OWN_CLUSTER_FIRST.toNanos();
    }

    private Sinks.One<Connection> takeWaiting() {
        Sinks.One<Connection> waiting = next;
        next = Sinks.one();
        return waiting;
    }

    private void adopt(ServerSelector.Found found) {
        Connection connection = found.connection();
        LOG.info("Connected to the server {} at {}", found.first().serverId(), connection.address());
        selector.stop();
        release();
        current = connection;
        if (connects++ == 0) {
            lastAvailableNanos = loop.now(TimeUnit.NANOSECONDS);
        }
        servers.connected();
        see(connection, found.first());
        found.views()
                .publishOn(loop)
                .subscribe(later -> see(connection, later), error -> lose(connection, Connection.failure(error)));
        probes.update(Flux.interval(silence, silence, loop).subscribe(tick -> {
            probe(connection);
            followLeader(connection);
        }));
        probe(connection);
        takeWaiting().tryEmitValue(connection);
    }

    private void release() {
        Connection former = current;
        current = null;
        view = null;
        trouble = null;
        setAvailable(false);
        probes.update(null);
        if (former != null) {
            former.close();
        }
    }

    private void lose(Connection connection, Failure why) {
        if (connection == current) {
            LOG.info("Lost the connection to the server at {}: {}", connection.address(), why.detail());
            release();
            servers.failed(connection.address(), why);
            show();
            selector.anyOf(() -> servers.inOrder(connection.address()));
        }
    }

    private void see(Connection connection, ClusterView now) {
        if (connection == current) {
            view = now;
            servers.learn(now);
            cluster.follow(now.history());
            show();
        }
    }

    /** Keepalives do not show a server that is cut off from its cluster, or whose state machine has halted. */
    private void probe(Connection connection) {
        if (connection != current || connection == probed) {
            return;
        }
        probed = connection;
        read(connection)
                .publishOn(loop)
                .subscribe(
                        nothing -> {},
                        error -> probed(connection, Connection.failure(error)),
                        () -> probed(connection, null));
    }

    private Mono<Void> read(Connection connection) {
        return connection
                .request("kv.get", new Document().with("key", PROBED_KEY))
                .onErrorComplete(Failure.ofType(Failure.NOT_FOUND))
                .timeout(
                        silence,
                        Mono.error(() -> Failure.lost("no answer to a read within " + silence.toMillis() + " ms")),
                        loop)
                .then();
    }

    private void probed(Connection connection, @Nullable Failure failure) {
        if (connection != current) {
            return;
        }
        probed = null;
        setAvailable(failure == null);
        trouble = failure == null ? null : connection.address() + ": " + failure.detail();
        show();
        if (failure != null && failure.blamesServer()) {
            warnings.warn(
                    "unavailable",
                    "The server answers no read, so watches are not current. The client looks for another: " + trouble);
            List<HostPort> addresses = new ArrayList<>(servers.inOrder(connection.address()));
            addresses.addAll(Collections.nCopies(REDIALS, connection.address()));
            selector.betterThan(connection, addresses, this::read);
        }
    }

    /** Once in a term, since the leader's address may be out of this client's reach. */
    private void followLeader(Connection connection) {
        HostPort leader = view == null ? null : view.otherLeader();
        if (connection.takeRequestCount() >= BUSY && available && view != null && leader != null) {
            long term = view.leadership().term();
            if (term != movedInTerm) {
                movedInTerm = term;
                selector.betterThan(connection, List.of(leader), this::read);
            }
        }
    }

    private void show() {
        Connection now = current;
        ClusterLeadership before = status.leadership();
        ClusterLeadership leadership = leadership(before);
        status = new ClientStatus(
                now == null ? null : now.address().toString(),
                leadership,
                available,
                now == null ? servers.failuresOrNull() : trouble,
                servers.members(),
                connects);
        if (leadership != null && !leadership.equals(before)) {
            leaderships.tryEmitNext(leadership);
        }
    }

    /** A server that is behind must not take the client back to an earlier term. A restored cluster may, since it answers reads. */
    private @Nullable ClusterLeadership leadership(@Nullable ClusterLeadership before) {
        if (view != null && (before == null || available || view.leadership().term() >= before.term())) {
            return view.leadership();
        }
        return before == null ? null : new ClusterLeadership(before.clusterId(), before.term(), null);
    }
}
