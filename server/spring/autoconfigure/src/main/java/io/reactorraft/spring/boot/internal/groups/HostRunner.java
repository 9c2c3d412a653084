package io.reactorraft.spring.boot.internal.groups;

import io.reactorraft.RaftHost;
import io.reactorraft.RaftNode;
import io.reactorraft.spring.boot.InvalidRaftPropertyException;
import io.reactorraft.spring.boot.internal.form.HealthReport;
import io.reactorraft.spring.boot.internal.form.KeepAlive;
import io.reactorraft.spring.boot.internal.form.Runner;
import io.reactorraft.spring.boot.internal.lifecycle.Shutdown;
import io.reactorraft.spring.boot.internal.node.NodeHealth;
import io.reactorraft.spring.boot.internal.node.NodeRunner;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.SmartLifecycle;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Starts the nodes that the application has built on its host, before all else. {@code NodeShutdown} stops the host after all else.
 *
 * <p>A failed node neither fails the start nor ends the application, since the other groups still serve, and the application may build
 * the node again.
 */
public final class HostRunner implements Runner, SmartLifecycle, DisposableBean {
    private static final Logger LOG = LoggerFactory.getLogger(HostRunner.class);

    private final RaftHost host;
    private final Shutdown shutdown;
    private final Duration startTimeout;
    private final boolean keepsAlive;
    private final KeepAlive keepAlive = new KeepAlive();
    private volatile List<RaftNode<?, ?>> first = List.of();
    private volatile boolean inItsPhase;
    private volatile boolean pastItsPhase;
    private volatile boolean stopped;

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
        if (pastItsPhase) {
            throw new IllegalStateException(
                    "The RaftHost was stopped with its application context, and cannot start again."
                            + " Close this context and make a new one.");
        }
        inItsPhase = true;
        if (keepsAlive) {
            keepAlive.begin();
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
        return HostHealth.of(host.nodes().values(), stopped);
    }

    /** The host limits the time of its stop by itself. */
    @Override
    public Mono<Void> end() {
        stopped = true;
        keepAlive.end();
        return Mono.defer(host::stop)
                .doOnError(failed -> LOG.warn("The RaftHost has not stopped cleanly: {}", failed.toString()))
                .onErrorComplete();
    }

    @Override
    public boolean hasEnded() {
        return stopped;
    }

    @Override
    public boolean isPastItsPhase() {
        return pastItsPhase;
    }

    /** The start of the application may fail before there is a {@code NodeShutdown}. */
    @Override
    public void destroy() {
        if (!stopped) {
            shutdown.begin();
            end().toFuture().join();
        }
    }

    @Override
    public void stop() {
        shutdown.begin();
        pastItsPhase = true;
    }

    @Override
    public boolean isRunning() {
        return inItsPhase && !pastItsPhase && !stopped;
    }

    @Override
    public int getPhase() {
        return Integer.MIN_VALUE;
    }

    /** For Spring 7, which pauses the contexts of tests: a host that was stopped cannot start again. */
    public boolean isPauseable() {
        return false;
    }
}
