package io.reactorraft.spring.boot.internal.groups;

import io.reactorraft.RaftHost;
import io.reactorraft.RaftNode;
import io.reactorraft.spring.boot.InvalidRaftPropertyException;
import io.reactorraft.spring.boot.internal.form.HealthReport;
import io.reactorraft.spring.boot.internal.form.Runner;
import io.reactorraft.spring.boot.internal.lifecycle.Shutdown;
import io.reactorraft.spring.boot.internal.node.NodeHealth;
import io.reactorraft.spring.boot.internal.node.NodeRunner;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Starts the nodes that the application has built on its host, before all else. {@code NodeShutdown} stops the host after all else.
 *
 * <p>A failed node neither fails the start nor ends the application, since the other groups still serve, and the application may build
 * the node again.
 */
public final class HostRunner extends Runner {
    private static final Logger LOG = LoggerFactory.getLogger(HostRunner.class);

    private final RaftHost host;
    private final Shutdown shutdown;
    private final Duration startTimeout;
    private final boolean keepsAlive;
    private volatile List<RaftNode<?, ?>> first = List.of();

    public HostRunner(RaftHost host, Shutdown shutdown, Duration startTimeout, boolean keepsAlive) {
        this.host = host;
        this.shutdown = shutdown;
        this.startTimeout = startTimeout;
        this.keepsAlive = keepsAlive;
    }

    public RaftHost host() {
        return host;
    }

    @Override
    public void start() {
        if (isPastItsPhase()) {
            throw new IllegalStateException(
                    "The RaftHost was stopped with its application context, and cannot start again."
                            + " Close this context and make a new one.");
        }
        super.start();
        if (keepsAlive) {
            keepProcessAlive();
        }
        first = List.copyOf(host.nodes().values());
        NodeRunner.asLibrary(() -> first.forEach(node -> node.start().subscribe(nothing -> {}, failed -> {})));
    }

    /** Waits until each node has started or ended. That needs no other member. Throws if all have failed, as with a port that is taken. */
    void awaitStarted() {
        List<RaftNode<?, ?>> nodes = first;
        Flux.fromIterable(nodes)
                .flatMap(node ->
                        node.start().onErrorResume(ended -> node.closed().then().onErrorComplete()))
                .then()
                .timeout(startTimeout, Mono.error(this::tooSlow))
                .block();
        first = List.of();
        List<RaftNode<?, ?>> failed = nodes.stream()
                .filter(node -> NodeHealth.failureOf(node) != null)
                .toList();
        if (!failed.isEmpty() && failed.size() == nodes.size()) {
            throw noneStarted(failed.get(0));
        }
        failed.forEach(node -> LOG.error(
                "The application starts without group '{}', whose node has failed",
                node.groupId(),
                NodeHealth.failureOf(node)));
    }

    /** The failure is no cause, or the report of the start would advise properties that a host does not read. */
    private static IllegalStateException noneStarted(RaftNode<?, ?> node) {
        Throwable failure = Objects.requireNonNull(NodeHealth.failureOf(node));
        IllegalStateException none =
                new IllegalStateException("No group of the RaftHost could start. The node of group '" + node.groupId()
                        + "' failed: " + NodeHealth.reason(failure));
        none.addSuppressed(failure);
        return none;
    }

    private InvalidRaftPropertyException tooSlow() {
        return InvalidRaftPropertyException.of(
                "reactor-raft.start-timeout",
                "not all nodes of the RaftHost have started within " + startTimeout,
                "Look in the log for what they do. If they read back a long log, give them more time.");
    }

    @Override
    public HealthReport health() {
        return HostHealth.of(host.nodes().values(), hasEnded());
    }

    /** The host limits the time of its stop by itself. */
    @Override
    public Mono<Void> end() {
        markEnded();
        return Mono.defer(host::stop)
                .doOnError(failed -> LOG.warn("The RaftHost has not stopped cleanly: {}", failed.toString()))
                .onErrorComplete();
    }

    /** The start of the application may fail before there is a {@code NodeShutdown}. */
    @Override
    public void destroy() {
        if (!hasEnded()) {
            shutdown.begin();
            end().toFuture().join();
        }
    }

    @Override
    public void stop() {
        shutdown.begin();
        super.stop();
    }
}
