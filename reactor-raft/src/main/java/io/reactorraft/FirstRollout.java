package io.reactorraft;

import java.util.List;
import java.util.Set;
import reactor.core.publisher.Mono;

/** The result of {@link Discovery#forFirstRollout}. */
record FirstRollout(Discovery list) implements Discovery {

    @Override
    public Mono<Set<String>> addresses() {
        return list.addresses();
    }

    @Override
    public List<String> serviceNames() {
        return list.serviceNames();
    }

    @Override
    public boolean isFirstRollout() {
        return true;
    }

    @Override
    public String toString() {
        return list.toString();
    }
}
