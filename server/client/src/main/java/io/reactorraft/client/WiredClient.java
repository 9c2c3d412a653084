package io.reactorraft.client;

import io.reactorraft.Codec;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.RemoteCoordination;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Puts the parts of a client together, and closes them in order. */
final class WiredClient implements RaftClient {
    /** For work to end, and for the servers to hear of it. After this time, the session expires by itself. */
    static final Duration CLOSE_GRACE = Duration.ofSeconds(3);

    private final Settings settings;
    private final Connections connections;
    private final Calls calls;
    private final Writes writes;
    private final RemoteBackend backend;
    private final Mono<Void> closing;
    private @Nullable Coordination coordination;

    WiredClient(Network network, Settings settings) {
        Scheduler loop = network.loop();
        Namespace namespace = new Namespace(settings.namespace());
        this.settings = settings;
        this.connections = new Connections(network, settings.addresses(), settings.silenceTimeout());
        this.calls = new Calls(
                connections, new Admission(loop, Admission.UNDER_WAY, Admission.ALL), loop, settings.requestTimeout());
        this.writes = new Writes(calls, loop);
        this.backend = new RemoteBackend(
                settings.id(), namespace, connections, calls, new RemoteMaps(calls, writes, loop, namespace));
        this.closing = backend.stop()
                .then(writes.close())
                .timeout(CLOSE_GRACE, Mono.empty(), loop)
                .then(connections.close())
                .doOnTerminate(network::close)
                .cache(); // goes on if the subscriber cancels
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
        return new RemoteKeys<>(calls, writes, codec);
    }

    @Override
    public Flux<ClusterLeadership> leadership() {
        return connections.leadership();
    }

    @Override
    public Mono<Void> ready() {
        return connections.current().onErrorMap(Failure.class, Failure::toError).then();
    }

    @Override
    public ClientStatus status() {
        return connections.status();
    }

    @Override
    public Mono<Void> close() {
        return closing;
    }
}
