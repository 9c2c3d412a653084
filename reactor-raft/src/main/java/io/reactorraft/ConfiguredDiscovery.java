package io.reactorraft;

import java.util.List;
import java.util.Set;
import reactor.core.publisher.Mono;

/** Another discovery's list, with a readiness of its own. */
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
