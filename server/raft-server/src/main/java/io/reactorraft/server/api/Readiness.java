package io.reactorraft.server.api;

import io.reactorraft.coordination.store.ClientBytes;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * What the server is up to. The port opens first, so that probes have somebody to ask; requests come in once the log is
 * recovered, and no more once the server stops. Only moves forward. Safe on any thread.
 */
public final class Readiness {
    private final Sinks.One<Replica> opened = Sinks.one();
    private final ConnectionLimit connections;
    private final ClientBytes clients;

    private volatile @Nullable Replica replica;
    private volatile @Nullable String closed;
    private volatile boolean caughtUp;

    public Readiness() {
        this(ConnectionLimit.ofProcess(), ClientBytes.ofProcess());
    }

    /** Lets in so many connections, which may take so much memory. */
    public Readiness(ConnectionLimit connections, ClientBytes clients) {
        this.connections = connections;
        this.clients = clients;
    }

    public ConnectionLimit connections() {
        return connections;
    }

    /** What clients may have in memory, over all ports. */
    public ClientBytes clients() {
        return clients;
    }

    /** The log is recovered: requests may come in. */
    public void open(Replica running) {
        replica = running;
        opened.tryEmitValue(running);
    }

    /** The node has applied all that its group had committed when it began. */
    public void caughtUp() {
        caughtUp = true;
    }

    public boolean hasCaughtUp() {
        return caughtUp;
    }

    /** The server stops, or its node failed: no more requests. The first reason stays. */
    public synchronized void close(String why) {
        if (closed == null) {
            closed = why;
        }
    }

    /** Why it is closed for good; null while it is not. */
    public @Nullable String closed() {
        return closed;
    }

    /** The node as soon as it takes requests; never, where it does not come to that or does no more. */
    public Mono<Replica> opened() {
        return Mono.defer(() -> closed == null ? opened.asMono() : Mono.empty());
    }

    /** The node while it takes requests, else null. */
    public @Nullable Replica running() {
        return closed == null ? replica : null;
    }

    public boolean recovered() {
        return replica != null;
    }

    /** The node, or the refusal that a client should get. */
    public Replica pass() {
        String why = closed;
        if (why != null) {
            throw Problem.notReady(why);
        }
        Replica running = replica;
        if (running == null) {
            throw Problem.notReady("the log is being recovered");
        }
        return running;
    }
}
