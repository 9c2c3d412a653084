package io.reactorraft;

import java.util.List;
import java.util.Set;
import reactor.core.publisher.Mono;

/** Wraps another discovery, and gives it other readiness settings. */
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
