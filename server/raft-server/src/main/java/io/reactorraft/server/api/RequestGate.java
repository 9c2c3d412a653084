package io.reactorraft.server.api;

import io.reactorraft.server.store.ClientBytes;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Admits or refuses requests according to the server's phase. The port opens first, so that probes get an answer.
 * Requests are admitted from the recovery of the log until the server stops. The phase never goes back. Thread-safe.
 */
public final class RequestGate {
    /** A watch ends if its member cannot be current for so long. An election takes less. */
    public static final Duration MAX_STALE_WATCH = Duration.ofSeconds(10);

    /** So long after its start, a member lets writes wait for its first leader. New processes need seconds to find each other. */
    private static final Duration FIRST_ELECTION = Duration.ofSeconds(5);

    private final Sinks.One<Replica> opened = Sinks.one();
    private final Sinks.Empty<Void> firstLeader = Sinks.empty();
    private final ConnectionLimit connections;
    private final ClientBytes clients;

    private volatile @Nullable Replica replica;
    private volatile @Nullable String closed;
    private volatile long openedNanos;
    private volatile boolean caughtUp;

    public RequestGate() {
        this(ConnectionLimit.ofProcess(), ClientBytes.ofProcess());
    }

    /** Lets in so many connections, which may take so much memory. */
    public RequestGate(ConnectionLimit connections, ClientBytes clients) {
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
        openedNanos = System.nanoTime();
        replica = running;
        opened.tryEmitValue(running);
    }

    /** The node has applied all that its group had committed when it began. */
    public void caughtUp() {
        caughtUp = true;
        firstLeader.tryEmitEmpty();
    }

    /** Completes at once, unless the member has just started and has not caught up yet. Takes half of the request's time at most. */
    public Mono<Void> afterFirstElection(Duration remaining) {
        long nanos = caughtUp
                ? 0
                : Math.min(remaining.toNanos() / 2, openedNanos + FIRST_ELECTION.toNanos() - System.nanoTime());
        return nanos <= 0 ? Mono.empty() : firstLeader.asMono().timeout(Duration.ofNanos(nanos), Mono.empty());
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

    /**
     * As {@link #opened}, but a long recovery ends the watch, so that its client asks another member. After a restore, it also waits for the
     * leap of the revision, which would end the watch.
     */
    public Mono<Replica> openedForAWatch() {
        return opened().delayUntil(running -> running.store().awaitsLeap() ? firstLeader.asMono() : Mono.empty())
                .timeout(
                        MAX_STALE_WATCH,
                        Mono.error(() -> Problem.noLeader(
                                "this member still recovers its log, so the watch is not current", null)));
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
