package io.reactorraft;

import io.reactorraft.spi.GroupStore;
import java.util.Set;
import reactor.core.publisher.Mono;

/**
 * Discovery through a shared database or another {@link GroupStore}, created by {@link Discovery#inStore}. Pass it to the node without
 * wrapping it.
 *
 * @param port the port on which an instance without an {@linkplain RaftNodeBuilder#address address} listens. With 0,
 *     the instance uses 7001, or a free port if 7001 is in use
 */
public record StoreDiscovery(GroupStore store, int port, ReadinessConfig readiness) implements Discovery {

    public StoreDiscovery {
        if (port < 0 || port > 65_535) {
            throw BuilderChecks.refusal("port", "must be 0 to 65535, got " + port);
        }
    }

    /** Returns a copy that listens on exactly this port. Instances may use different ports. */
    public StoreDiscovery withPort(int fixed) {
        return new StoreDiscovery(store, fixed, readiness);
    }

    @Override
    public StoreDiscovery withReadiness(ReadinessConfig other) {
        return new StoreDiscovery(store, port, other);
    }

    /** Always fails, because the discovery database records only the members of a group, not all running instances. */
    @Override
    public Mono<Set<String>> addresses() {
        return Mono.error(() -> new UnsupportedOperationException(
                "a store lists no instances: pass the result of Discovery.inStore to the builder as it is"));
    }
}
