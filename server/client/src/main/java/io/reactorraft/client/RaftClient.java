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
 * A client for a {@code raft-server} cluster. It keeps one connection, and fails over to another server if its server
 * fails or hangs. Create one client per process. Thread-safe.
 *
 * <pre>{@code
 * RaftClient client = RaftClient.builder("raft-1:9001", "raft-2:9001").namespace("orders").build();
 * client.coordination().lock("stock").hold(sale).subscribe();
 * }</pre>
 *
 * <p>Publishers never signal on the thread that sends session heartbeats. The client retries a request until
 * {@link RaftClientBuilder#requestTimeout} expires, and then fails it with a {@link RaftException}. As with an embedded node, a failed
 * write may have been applied only if the error is {@link RaftException.OutcomeUnknown}.
 */
public interface RaftClient {

    /**
     * Returns a builder for a client of these servers. One address is enough, because the client discovers the others.
     *
     * @param addresses the servers' {@code --rsocket-listen} addresses, each as {@code host:port}
     * @throws IllegalArgumentException if no address is given or an address is invalid
     */
    static RaftClientBuilder builder(String... addresses) {
        return builder(List.of(addresses));
    }

    /** Like {@link #builder(String...)}, but takes a collection. */
    static RaftClientBuilder builder(Collection<String> addresses) {
        return new RaftClientBuilder(addresses);
    }

    /** Returns the id under which this client appears as a lock holder, as a leader, and in the list of instances. */
    String id();

    /**
     * Returns the locks, named leaderships, maps, instances and jobs of the client's namespace. The first call opens the session that holds
     * this client's locks. Never blocks.
     */
    Coordination coordination();

    /** Returns the cluster's key-value store, using this codec for values. The namespace does not apply to keys. */
    <V> Keys<V> keys(Codec<V> codec);

    /**
     * Emits this client's view of which server is the leader, on subscription and after each change. A slow subscriber
     * skips to the latest value. Never fails, and completes when the client is closed.
     */
    Flux<ClusterLeadership> leadership();

    /**
     * Connects to a server and completes once connected. This is optional, because other methods connect on demand.
     * Waits indefinitely while the servers are down. Fails with {@link RaftException.Rejected} if the client has never
     * connected, and TLS or token authentication fails with every server.
     */
    Mono<Void> ready();

    /** Returns the client's current status, without blocking or connecting. */
    ClientStatus status();

    /**
     * Returns the reason, if any, why locks, jobs or maps cannot work even if the client is {@linkplain ClientStatus#available available}:
     * it could not open a session, or the servers' key-value store is full. Never blocks.
     */
    default Optional<String> obstacle() {
        return Optional.empty();
    }

    /**
     * Cancels all publishers that run under this client's locks and named leaderships, ends the session, and closes the connection. You
     * must subscribe to the returned Mono, or the client stays open and logs a reminder. Waits at most 3 s for the work and the servers,
     * and never fails. Later requests fail with {@link RaftException.Stopped}.
     */
    Mono<Void> close();
}
