package io.reactorraft.client;

import com.google.protobuf.ByteString;
import io.reactorraft.Codec;
import io.reactorraft.client.internal.calls.Admission;
import io.reactorraft.client.internal.calls.Calls;
import io.reactorraft.client.internal.connection.Failure;
import io.reactorraft.client.internal.connection.Network;
import io.reactorraft.client.internal.coordination.Namespace;
import io.reactorraft.client.internal.coordination.RemoteBackend;
import io.reactorraft.client.internal.coordination.RemoteMaps;
import io.reactorraft.client.internal.keys.RemoteKeys;
import io.reactorraft.client.internal.keys.RemoteTransactions;
import io.reactorraft.client.internal.keys.Writes;
import io.reactorraft.client.internal.servers.ClusterView;
import io.reactorraft.client.internal.servers.Connections;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.RemoteCoordination;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Implements {@link RaftClient}. Assembles the client's components, and closes them in order. */
final class WiredClient implements RaftClient {
    /**
     * How long {@link #close} waits for tasks that hold locks to stop, and for the servers to end the session. If that takes longer, the
     * session expires by its timeout.
     */
    static final Duration CLOSE_GRACE = Duration.ofSeconds(3);

    /** The delay after which the client logs a reminder if nobody has subscribed to the Mono that {@link #close} returned. */
    static final Duration UNSUBSCRIBED = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(WiredClient.class);

    private final Network network;
    private final Settings settings;
    private final Connections connections;
    private final Calls calls;
    private final RemoteTransactions transactions;
    private final RemoteBackend backend;
    private final Mono<Void> closing;
    private @Nullable Coordination coordination;
    private volatile boolean isClosing;

    WiredClient(Network network, Settings settings) {
        Scheduler loop = network.loop();
        Namespace namespace = new Namespace(settings.namespace());
        this.network = network;
        this.settings = settings;
        this.connections = new Connections(network, settings.addresses(), settings.silenceTimeout());
        this.calls = new Calls(
                connections,
                new Admission(loop, Admission.UNDER_WAY, Admission.ALL),
                network,
                settings.requestTimeout());
        Writes writes = new Writes(calls, loop);
        ByteString secret = RemoteBackend.newSecret();
        this.transactions = new RemoteTransactions(writes, namespace.prefix(), secret);
        RemoteMaps maps = new RemoteMaps(calls, transactions, this::coordination, loop, namespace);
        this.backend = new RemoteBackend(settings.id(), namespace, connections, calls, maps, secret);
        this.closing = backend.stop()
                .then(writes.close())
                .timeout(CLOSE_GRACE, Mono.empty(), loop)
                .then(connections.close())
                .doOnTerminate(network::close)
                .doFirst(() -> isClosing = true)
                .cache(); // closing continues if the subscriber cancels
    }

    @Override
    public String id() {
        return settings.id();
    }

    @Override
    public synchronized Coordination coordination() {
        if (coordination == null) {
            coordination = RemoteCoordination.over(backend, settings.sessionTime());
        }
        return coordination;
    }

    @Override
    public <V> Keys<V> keys(Codec<V> codec) {
        return new RemoteKeys<>(calls, transactions, this::coordination, codec);
    }

    @Override
    public Flux<ClusterLeadership> leadership() {
        return connections.leadership().publishOn(network.callbacks(), 1).onBackpressureLatest();
    }

    @Override
    public Mono<Void> ready() {
        return connections
                .current()
                .onErrorMap(Failure.class, Failure::toError)
                .then()
                .publishOn(network.urgentCallbacks());
    }

    @Override
    public ClientStatus status() {
        return connections.status();
    }

    @Override
    public Mono<Void> close() {
        network.loop().schedule(this::warnUnlessClosing, UNSUBSCRIBED.toMillis(), TimeUnit.MILLISECONDS);
        return closing.publishOn(network.urgentCallbacks());
    }

    private void warnUnlessClosing() {
        if (!isClosing) {
            LOG.warn(
                    "The client {} stays open until somebody subscribes to the result of close(). Call close().block() to close it now.",
                    id());
        }
    }

    @Override
    public Optional<String> obstacle() {
        return connections.shows(ClusterView::isStoreFull)
                ? Optional.of(
                        "the store of the servers is full, and refuses new keys, entries of maps and locks of ShedLock: delete keys, or raise the quota")
                : Optional.ofNullable(backend.sessionFailure());
    }
}
