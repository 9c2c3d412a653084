package io.reactorraft.spring.boot.internal.form;

import java.util.List;
import java.util.Map;
import org.springframework.beans.factory.HierarchicalBeanFactory;
import reactor.core.publisher.Mono;

/** Runs what connects this instance to its group: a node, a client of servers, or a host. The shutdown ends the runner last.
 * Beside the runner of a host, that of the node or the client is the primary bean. */
public interface Runner {
    /** Of the runners that Spring injects by their names, those of this context. A parent context runs its own. */
    static List<Runner> ownOf(Map<String, Runner> injected, HierarchicalBeanFactory beans) {
        return injected.keySet().stream()
                .filter(beans::containsLocalBean)
                .map(injected::get)
                .toList();
    }

    /** Whether the context has stopped all beans with a life cycle. */
    boolean isPastItsPhase();

    boolean hasEnded();

    /** Never blocks. */
    HealthReport health();

    /** Ends the node, the client or the host. Never fails. */
    Mono<Void> end();
}
