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
 * @param refusesSecondGroup see {@link #withoutSecondGroup}
 */
public record StoreDiscovery(GroupStore store, int port, boolean refusesSecondGroup) implements Discovery {

    public StoreDiscovery {
        if (port < 0 || port > 65_535) {
            throw BuilderChecks.refusal("port", "must be 0 to 65535, got " + port);
        }
    }

    /** Returns a copy that listens on exactly this port. Instances may use different ports. */
    public StoreDiscovery withPort(int fixed) {
        return new StoreDiscovery(store, fixed, refusesSecondGroup);
    }

    /**
     * Returns a copy whose node does not start if its group is new and the store already has another one. Use it if the cluster id comes
     * from a name that may change, because a new cluster id begins an empty group.
     */
    public StoreDiscovery withoutSecondGroup() {
        return new StoreDiscovery(store, port, true);
    }

    /** Returns this discovery. The store shows whether a group exists, so old instances without a node hold nothing up. */
    @Override
    public StoreDiscovery forFirstRollout() {
        return this;
    }

    /** Always fails, because the discovery database records only the members of a group, not all running instances. */
    @Override
    public Mono<Set<String>> addresses() {
        return Mono.error(() -> new UnsupportedOperationException(
                "a store lists no instances: pass the result of Discovery.inStore to the builder as it is"));
    }
}
