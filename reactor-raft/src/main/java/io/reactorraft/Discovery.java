package io.reactorraft;

import io.reactorraft.spi.GroupStore;
import io.reactorraft.spi.NameService;
import java.util.List;
import java.util.ServiceLoader;
import java.util.Set;
import reactor.core.publisher.Mono;

/**
 * Lists the running instances of an application, so that they can form a group by themselves ({@link RaftNode#builder(Discovery)}).
 *
 * <p><b>The list decides whether a group may be bootstrapped.</b> Each answer must name every instance that ran at some moment of the last
 * {@linkplain RaftNodeBuilder#settle settle time} less 5 s, whether or not the instance is ready or reachable. More names do no harm. If
 * the list drops a running instance, two groups may run until they meet. A registry that drops silent instances is not fit.
 */
@FunctionalInterface
public interface Discovery {

    /** Members that differ in this {@linkplain RaftNodeBuilder#tag tag} raise {@link Alarm.Kind#MIXED_APPLICATIONS}. */
    String APPLICATION_TAG = "reactor-raft.application";

    /**
     * Lists all addresses of a DNS name, for instance those of a headless Kubernetes service with {@code publishNotReadyAddresses}. No
     * answer is cached. The hosts file counts, too, and {@code -Djdk.net.hosts.file} replaces DNS as it does in the JDK.
     *
     * @param port on which all instances listen for each other
     * @throws IllegalArgumentException if the name or the port is invalid, or {@code reactor-raft-rsocket} is not on the class path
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
     * Has the instances meet in a store, such as the application's database, instead of a list. One record says which group exists and where
     * it is. There is no settle time, no silent instance holds a bootstrap up, and the state outlasts the last instance. The group serves only
     * while its leader reaches the store. Applications that share a store need different {@linkplain RaftNodeBuilder#clusterId cluster ids}.
     * With TLS, a certificate for the cluster id is accepted from every instance.
     */
    static StoreDiscovery inStore(GroupStore store) {
        return new StoreDiscovery(store, 0, ReadinessConfig.DEFAULT);
    }

    /**
     * Every running instance as {@code host:port}, this one included. Fails rather than answer in part. The node subscribes about once a
     * second, on a thread that must not be blocked, and waits 4 s at most.
     */
    Mono<Set<String>> addresses();

    /**
     * The names of the service, the full name first; the same on all instances. The full name is the default cluster id. With TLS, a
     * certificate for one of these names is accepted from every instance.
     */
    default List<String> serviceNames() {
        return List.of();
    }

    /** When an instance that finds no leader in this list is ready. */
    default ReadinessConfig readiness() {
        return ReadinessConfig.DEFAULT;
    }

    /** The same list with another {@link #readiness}. */
    default Discovery withReadiness(ReadinessConfig readiness) {
        record ConfiguredDiscovery(Discovery list, ReadinessConfig readiness) implements Discovery {
            @Override
            public Mono<Set<String>> addresses() {
                return list.addresses();
            }

            @Override
            public List<String> serviceNames() {
                return list.serviceNames();
            }

            @Override
            public String toString() {
                return list.toString();
            }
        }
        return new ConfiguredDiscovery(this, readiness);
    }
}
