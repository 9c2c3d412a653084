package io.reactorraft.client;

import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.Coordination;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A client of a cluster of {@code raft-server}. It keeps one connection, and moves to another server when its server fails or hangs. Make
 * one client for each process. Thread-safe.
 *
 * <pre>{@code
 * RaftClient client = RaftClient.builder("raft-1:9001", "raft-2:9001").namespace("orders").build();
 * client.coordination().lock("stock").hold(sale).subscribe();
 * }</pre>
 *
 * <p>Publishers signal on threads that carry no heartbeats. A request is tried again until {@link
 * RaftClientBuilder#requestTimeout} is over. Then it fails with a {@link RaftException}, whose kinds mean what they mean in the engine:
 * only after {@link RaftException.OutcomeUnknown} may a write have been applied.
 */
public interface RaftClient {

    /**
     * Begins a client of the servers at these addresses. One address is enough, since the client learns the others.
     *
     * @param addresses each {@code host:port}, of a server's {@code --rsocket-listen}
     * @throws IllegalArgumentException if there is no address, or an address cannot be read
     */
    static RaftClientBuilder builder(String... addresses) {
        return builder(List.of(addresses));
    }

    /** As {@link #builder(String...)}. */
    static RaftClientBuilder builder(Collection<String> addresses) {
        return new RaftClientBuilder(addresses);
    }

    /** What this client is called as a holder, as a leader, and among the instances. */
    String id();

    /** Locks, leaderships, maps, instances and jobs, within the client's namespace. The first call opens the session. Never blocks. */
    Coordination coordination();

    /** The servers' key-value store, with values of this codec. Keys have no namespace. */
    <V> Keys<V> keys(Codec<V> codec);

    /**
     * Which server leads, as this client sees it: now, then at each change. A slow subscriber skips to the latest. Never fails; completes
     * when the client is closed.
     */
    Flux<ClusterLeadership> leadership();

    /**
     * Connects, and completes once the client has a connection. Other methods connect by themselves. Waits for ever while the servers are
     * down. Fails with {@link RaftException.Rejected} if the client was never connected, and TLS or the token fails with every server.
     */
    Mono<Void> ready();

    /** The client at this moment. Never blocks, and opens no connection. */
    ClientStatus status();

    /**
     * Why locks, jobs or maps cannot work even if the client is {@link ClientStatus#available available}: it has asked for a session and has
     * none, or the store is full. Never blocks.
     */
    default Optional<String> obstacle() {
        return Optional.empty();
    }

    /**
     * Does nothing without a subscriber, and says so in the log.
     * Cancels all work under locks and leaderships, ends the session, and closes the connection. Waits at most 3 s for the work and the
     * servers. Later requests fail with {@link RaftException.Stopped}. Never fails.
     */
    Mono<Void> close();
}
