package io.reactorraft;

import io.reactorraft.spi.GroupStore;
import io.reactorraft.spi.internal.NameService;
import java.util.List;
import java.util.ServiceLoader;
import java.util.Set;
import reactor.core.publisher.Mono;

/**
 * Lists the running instances of an application, so that they can form a group automatically
 * ({@link RaftNode#builder(Discovery)}).
 *
 * <p><b>The list decides whether a group may be bootstrapped.</b> Each result must have listed all running instances at some moment within
 * the last {@linkplain RaftNodeBuilder#settle settle time} minus 5 s (35 s by default), even those that were not ready or reachable. Extra
 * addresses are safe. If the list omits a running instance, two groups may run until they find each other. A registry that removes
 * unresponsive instances is therefore unsuitable.
 */
@FunctionalInterface
public interface Discovery {

    /**
     * The key of the {@linkplain RaftNodeBuilder#tag tag} that names the application. Members whose values differ raise
     * {@link Alarm.Kind#MIXED_APPLICATIONS}.
     */
    String APPLICATION_TAG = "reactor-raft.application";

    /**
     * Lists all addresses of a DNS name, such as a headless Kubernetes service with {@code publishNotReadyAddresses}.
     * Responses are not cached. The hosts file is also used, and {@code -Djdk.net.hosts.file} replaces DNS as it does
     * in the JDK.
     *
     * @param port the port on which every instance listens for other members
     * @throws IllegalArgumentException if the name or the port is invalid, or {@code reactor-raft-rsocket} is not on
     *     the class path
     */
    static Discovery dns(String name, int port) {
        return ServiceLoader.load(NameService.class, Discovery.class.getClassLoader())
                .findFirst()
                .map(names -> DnsDiscovery.of(names, name, port))
                .orElseThrow(
                        () -> new IllegalArgumentException(
                                "discovery by DNS needs reactor-raft-rsocket on the class path: add it, or implement Discovery"));
    }

    /**
     * Lets the instances find each other through a <em>group store</em>, such as the application's database, instead of a list. One record
     * identifies the current group and its addresses. The instances need not wait for a list to become current, unresponsive instances do
     * not delay a bootstrap, and the state survives when the last instance stops. The group serves requests only while its leader can reach
     * the store. Applications that share a store need different {@linkplain RaftNodeBuilder#clusterId cluster ids}. With TLS, any instance
     * may use a certificate for the cluster id.
     */
    static StoreDiscovery inStore(GroupStore store) {
        return new StoreDiscovery(store, 0, false);
    }

    /**
     * Emits the {@code host:port} of every running instance, including this one. Must fail rather than emit a partial
     * list. The node subscribes about once a second on a non-blocking thread, with a timeout of 4 s.
     */
    Mono<Set<String>> addresses();

    /**
     * Returns the names of the service, which must be the same on all instances. The full name comes first and is the
     * default cluster id. With TLS, any instance may use a certificate for one of these names.
     */
    default List<String> serviceNames() {
        return List.of();
    }

    /** Returns whether this is a discovery {@link #forFirstRollout}. */
    default boolean isFirstRollout() {
        return false;
    }

    /**
     * Returns a discovery with the same list, for the one rollout that adds Raft to a running application. The old instances have no node
     * and prevent a bootstrap, and they stop only when the new ones are {@linkplain DiscoveryStatus#readyToServe() ready}. So an instance
     * is then ready without a group: after 5 s if every listed address refuses the connection or knows no leader, and otherwise after three
     * times {@link RaftNodeBuilder#settle}. A refused handshake still keeps it unready.
     *
     * <p>A changed port or a firewall looks the same as an old instance. In any later rollout, this setting can therefore lose the state.
     */
    default Discovery forFirstRollout() {
        return new FirstRollout(this);
    }
}
