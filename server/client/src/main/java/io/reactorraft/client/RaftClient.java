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
 *
 * <p>Subscribers run on separate threads, so a slow subscriber does not delay the others. A changed token is used for
 * the next request, and a changed certificate for the next connection. If all servers reject the TLS handshake or the
 * token at the first connection, requests fail immediately with {@code Rejected}. Later rejections count as a temporary
 * outage.
 *
 * <p>The client sends a test read once per {@link RaftClientBuilder#silenceTimeout}. This read detects a server that
 * has stopped applying commands or is partitioned from the others, even behind a load balancer. The client queries DNS
 * directly, so the JVM's cache cannot hide a changed address. From about 100 requests per second, it connects directly
 * to the leader. It recognizes its cluster by the unique id of the cluster's log history.
 *
 * <p>Apart from {@code OutcomeUnknown}, the exceptions have these causes:
 *
 * <ul>
 *   <li>{@code NotLeader}: no server responded, no server was the leader, or the request needs a version upgrade that
 *       is waiting for a member that is down. The message lists the cause for each server address.
 *   <li>{@code Overloaded}: there are too many requests, or the leader's disk is full.
 *   <li>{@code Rejected}: the request is invalid or too large, the key-value store is full, or the token does not have
 *       the required permission.
 *   <li>{@code Stopped}: the client has been closed.
 * </ul>
 *
 * <p>One client has these limits:
 *
 * <ul>
 *   <li>1,024 requests or 8 MiB can be in flight. Further requests wait, for at most the request timeout. A read that
 *       spent most of that time waiting and then times out fails with {@code Overloaded}. Session heartbeats and lock
 *       requests bypass this queue, but cannot overtake data that is already being sent.
 *   <li>Writes of more than 256 bytes can have as much data in flight as the servers acknowledge in 250 ms, but at
 *       least 128 KiB or one write. Further large writes wait, and smaller requests can overtake them.
 *   <li>50,000 requests or 64 MiB can be in flight or waiting. Further requests fail with {@code Overloaded}.
 *   <li>100,000 writes of event loops can wait for their codec, each for at most 10 s. Further or later writes fail
 *       with {@code Overloaded}.
 *   <li>2,048 streams can be open: watches, and subscriptions to leaders or instances. Each job that this instance owns
 *       uses two streams, and each registered key uses one. Further streams fail with {@code Overloaded}, but a watch
 *       of a map or of a registered key waits until another stream closes.
 *   <li>A watch prefetches 64 changes and 8 batches. The server waits before it sends more.
 *   <li>1,000 subscribers can block their threads. Others wait for a thread. After 10 s, a read fails with
 *       {@code Overloaded}, and a write with {@code OutcomeUnknown}. A second pool of 1,000 threads delivers these
 *       errors. If those threads are all blocked too, nothing is delivered.
 *   <li>A namespace or an id has at most 128 characters. The name of a lock or leadership has at most 512 characters,
 *       including its namespace.
 * </ul>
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
     *
     * <p>The entries of a shared map are stored in the servers' key-value store under {@code maps/NAMESPACE/MAP/KEY},
     * and are subject to the limits of {@link Keys}.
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
