package io.reactorraft;

import io.reactorraft.spi.GroupStore;
import java.util.Set;
import reactor.core.publisher.Mono;

/**
 * Instances that meet in a store; made by {@link Discovery#inStore}. The node needs this very object, and not one that wraps it.
 *
 * @param port on which an instance without an {@linkplain RaftNodeBuilder#address address} listens; 0: 7001, or a free port if 7001 is taken
 */
public record StoreDiscovery(GroupStore store, int port, ReadinessConfig readiness) implements Discovery {

    public StoreDiscovery {
        if (port < 0 || port > 65_535) {
            throw BuilderChecks.refusal("port", "must be 0 to 65535, got " + port);
        }
    }

    /** The same, with this port and no other. Instances may differ in it. */
    public StoreDiscovery withPort(int fixed) {
        return new StoreDiscovery(store, fixed, readiness);
    }

    @Override
    public StoreDiscovery withReadiness(ReadinessConfig other) {
        return new StoreDiscovery(store, port, other);
    }

    /** Fails: a store knows the members of a group, and not all running instances. */
    @Override
    public Mono<Set<String>> addresses() {
        return Mono.error(() -> new UnsupportedOperationException(
                "a store lists no instances: pass the result of Discovery.inStore to the builder as it is"));
    }
}
